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
      - alert: RaftblkModuleMissing
        expr: raftblk_module_missing == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: '{{ $labels.instance }} loses its volumes at its next boot; run raftblk status there'
      - alert: RaftblkSilent
        expr: absent(raftblk_state)
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: 'No machine reports the state of its volumes'
      # A volume of a pool is reported only while it is attached.
      - alert: RaftblkVolumeGone
        expr: >-
          group by (volume, uuid) (last_over_time(raftblk_volume_info{pool=""}[1d]))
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
      - alert: RaftblkBackupLate
        expr: >-
          time() - max by (pool, uuid, volume) (raftblk_backup_timestamp_seconds)
          > 2 * max by (pool, uuid, volume) (raftblk_backup_interval_seconds)
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: 'Volume {{ $labels.volume }} has no recent backup; see journalctl -u "raftblk-backup@*"'
      # The timer meets damage again every six days, until the file is put back or deleted.
      - alert: RaftblkBackupDamaged
        expr: time() - max by (pool, uuid, volume) (raftblk_backup_damage_timestamp_seconds) < 86400
        labels: {severity: warning}
        annotations:
          summary: 'A backup of volume {{ $labels.volume }} is damaged; see raftblk backups DIR'
  # Each machine of a pool reports all its machines and volumes.
  - name: raftblk-pools
    rules:
      - alert: RaftblkThinPoolFilling
        expr: >-
          max by (pool, uuid, machine) (raftblk_pool_machine_used_ratio) >= 0.7
          or max by (pool, uuid, machine) (raftblk_pool_machine_metadata_used_ratio) >= 0.7
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: 'The thin pool of {{ $labels.machine }} fills; see raftblk status {{ $labels.pool }}'
      - alert: RaftblkThinPoolFull
        expr: >-
          max by (pool, uuid, machine) (raftblk_pool_machine_used_ratio) >= 0.9
          or max by (pool, uuid, machine) (raftblk_pool_machine_metadata_used_ratio) >= 0.9
        labels: {severity: critical}
        annotations:
          summary: 'The copies of {{ $labels.pool }} on {{ $labels.machine }} are about to run out of room'
      - alert: RaftblkThinPoolBroken
        expr: max by (pool, uuid, machine) (raftblk_pool_machine_broken) == 1
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: 'The thin pool of {{ $labels.pool }} on {{ $labels.machine }} has failed, or is missing'
      - alert: RaftblkPoolVolumeStopped
        expr: max by (pool, uuid, volume) (raftblk_pool_volume_state{state=~"stopped|electing"}) == 1
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: 'I/O of volume {{ $labels.pool }}/{{ $labels.volume }} waits'
      - alert: RaftblkPoolVolumeAlone
        expr: max by (pool, uuid, volume) (raftblk_pool_volume_alone_since_timestamp_seconds)
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: 'Only one machine has the newest writes of volume {{ $labels.pool }}/{{ $labels.volume }}'
      # This is twice the default of replace-after.
      - alert: RaftblkPoolVolumeLacksCopy
        expr: >-
          max by (pool, uuid, volume) (raftblk_pool_volume_good_copies)
          < max by (pool, uuid, volume) (raftblk_pool_volume_wanted_copies)
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: 'Volume {{ $labels.pool }}/{{ $labels.volume }} has lacked a copy for an hour'
      - alert: RaftblkPoolProtectionLate
        expr: max by (pool, uuid, volume, kind) (raftblk_pool_volume_protection_overdue) == 1
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: 'Volume {{ $labels.pool }}/{{ $labels.volume }} has had no {{ $labels.kind }} for two periods'
      - alert: RaftblkDiskRots
        expr: max by (pool, uuid, machine) (raftblk_pool_machine_repaired_blocks) >= 20
        labels: {severity: warning}
        annotations:
          summary: '{{ $labels.machine }} has had to repair {{ $value }} blocks; check its disk'
      - alert: RaftblkTendStopped
        expr: raftblk_pool_tend_running == 0
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: 'raftblk-tend@{{ $labels.pool }} does not run on {{ $labels.instance }}'
      - alert: RaftblkPoolUnwell
        expr: >-
          max without (state, cause)
          (raftblk_pool_state{state=~"degraded|fault", cause!~"alone|away|no-tend|thin-pool-.*"}) == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: 'Pool {{ $labels.pool }} needs attention; run raftblk status on {{ $labels.instance }}'
