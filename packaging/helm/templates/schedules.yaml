{{- $backup := .Values.backup }}
{{- $commands := dict }}
{{- if dig "drill" "enabled" false $backup }}
  {{- $_ := set $commands "drill" (list "drill" "restore") }}
{{- end }}
{{- if dig "prune" "enabled" false $backup }}
  {{- $keep := required "backup.prune.keep is not set; give the history to keep, such as 30d" $backup.prune.keep }}
  {{- $_ := set $commands "prune" (list "backup" "prune" "--keep" $keep "--record" "--yes") }}
{{- end }}
{{- if and $commands (not $backup.enabled) }}
  {{- fail "backup.drill and backup.prune work on the chart's backup; set backup.enabled=true" }}
{{- end }}
{{- /* The defaults of values.yaml, which --reuse-values lacks if the release began with an older chart. */}}
{{- $schedules := dict "drill" "17 3 * * 0" "prune" "17 1 * * *" }}
{{- range $name, $command := $commands }}
{{- $job := merge dict (get $backup $name) (dict "schedule" (get $schedules $name) "deadlineSeconds" 43200) }}
{{- $common := list "--repo" $backup.repository "--bootstrap-server" (include "tidemark.bootstrap" $) }}
---
apiVersion: batch/v1
kind: CronJob
metadata:
  {{- include "tidemark.metadata" (list $ $name (print $.Release.Name "-" $name)) | nindent 2 }}
spec:
  schedule: {{ quote $job.schedule }}
  # A drill deletes the scratch topics of any other, and a prune takes over from a running one.
  concurrencyPolicy: Forbid
  jobTemplate:
    spec:
      # A failure stays visible, and a job that hangs must not block the next one.
      backoffLimit: 0
      activeDeadlineSeconds: {{ int $job.deadlineSeconds }}
      template:
        metadata:
          {{- include "tidemark.toolMetadata" (list $ $name) | nindent 10 }}
        spec:
          restartPolicy: Never
          {{- include "tidemark.pod" $ | nindent 10 }}
          {{- if $backup.serviceAccount }}
          serviceAccountName: {{ quote $backup.serviceAccount }}
          {{- else }}
          automountServiceAccountToken: false
          {{- end }}
          {{- if $backup.claim }}
          # Most volumes can be mounted on only one host at a time.
          affinity:
            podAffinity:
              requiredDuringSchedulingIgnoredDuringExecution:
                - topologyKey: kubernetes.io/hostname
                  labelSelector:
                    matchLabels: {{ include "tidemark.labels" (list $ "backup") | fromYaml | toJson }}
          {{- end }}
          containers:
            - name: {{ $name }}
              args: {{ concat $command $common (default (list) $job.arguments) | toJson }}
              {{- with $backup.envSecret }}
              envFrom:
                - secretRef: {name: {{ quote . }}}
              {{- end }}
              {{- include "tidemark.tool" (list $ (include "tidemark.backupEnv" $ | fromJsonArray)) | nindent 14 }}
                {{- if $backup.claim }}
                - {name: backup, mountPath: /backup}
                {{- end }}
          volumes:
            {{- include "tidemark.toolVolumes" $ | nindent 12 }}
            {{- with $backup.claim }}
            - {name: backup, persistentVolumeClaim: {claimName: {{ quote . }}}}
            {{- end }}
{{- end }}
