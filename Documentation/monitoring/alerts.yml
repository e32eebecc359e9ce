# SPDX-License-Identifier: GPL-2.0
# Alert rules for Prometheus; see ../monitoring.md
groups:
  - name: raftblk
    rules:
      # Volumes of different clusters may have the same name, so rules that look at several
      # machines go by the UUID.
      - alert: RaftblkStopped
        expr: max without (state) (raftblk_state{state=~"stopped|electing"}) == 1
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: 'I/O of volume {{ $labels.volume }} waits, says {{ $labels.instance }}'
      - alert: RaftblkFault
        expr: raftblk_state{state="fault"} == 1
        for: 10s
        labels: {severity: critical}
        annotations:
          summary: 'The member of volume {{ $labels.volume }} on {{ $labels.instance }} has a fault'
      - alert: RaftblkDegraded
        expr: raftblk_state{state="degraded"} == 1 unless on (instance, volume) raftblk_cause{cause="away"}
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: 'Volume {{ $labels.volume }} is degraded; run raftblk status on {{ $labels.instance }}'
      - alert: RaftblkStale
        expr: time() - node_textfile_mtime_seconds{file=~"(.*/)?raftblk.prom"} > 120
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: 'What {{ $labels.instance }} reports of its volumes is out of date'
      - alert: RaftblkSilent
        expr: absent(raftblk_state)
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: 'No machine reports the state of its volumes'
      - alert: RaftblkVolumeGone
        expr: >-
          group by (volume, uuid) (last_over_time(raftblk_volume_info[1d]))
          unless group by (volume, uuid) (raftblk_volume_info)
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: 'No machine reports volume {{ $labels.volume }} any more'
      - alert: RaftblkServiceStopped
        expr: >-
          max by (volume, uuid) (raftblk_service{state="runs"}
          * on (instance, volume) group_left (uuid) raftblk_volume_info) == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: 'No machine runs the service of {{ $labels.volume }}'
      - alert: RaftblkServiceFailed
        expr: raftblk_service{state="failed"} == 1
        labels: {severity: warning}
        annotations:
          summary: 'The service of {{ $labels.volume }} has failed on {{ $labels.instance }}'
      - alert: RaftblkMemberAway
        expr: >-
          min by (volume, uuid, member) (raftblk_member_up
          * on (instance, volume) group_left (uuid) raftblk_volume_info) == 0
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: 'Member {{ $labels.member }} of volume {{ $labels.volume }} does not answer'
      - alert: RaftblkCatchingUp
        expr: >-
          max by (volume, uuid) (raftblk_state{state="catching-up"}
          * on (instance, volume) group_left (uuid) raftblk_volume_info) == 1
        for: 6h
        labels: {severity: warning}
        annotations:
          summary: 'A member of {{ $labels.volume }} has been catching up for hours'
      - alert: RaftblkLostBlocks
        expr: raftblk_lost_blocks > 0
        labels: {severity: critical}
        annotations:
          summary: '{{ $value }} blocks of volume {{ $labels.volume }} cannot be read on {{ $labels.instance }}'
      - alert: RaftblkSlowDisk
        expr: >-
          histogram_quantile(0.99, rate(raftblk_log_latency_seconds_bucket[5m])) > 0.5
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: 'The disk of volume {{ $labels.volume }} on {{ $labels.instance }} is slow'
