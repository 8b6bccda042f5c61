{{- $backup := .Values.backup }}
{{- $commands := dict }}
{{- if $backup.enabled }}
  {{- $run := list "backup" "run" "--follow" "--repo" $backup.repository "--metrics" "0.0.0.0:9400" }}
  {{- if and $backup.passphraseSecret (include "tidemark.tls" .) }}
    {{- /* An option must not be given twice. */}}
    {{- range list "--include-users" "--include-quotas" }}
      {{- if not (has . $backup.arguments) }}{{ $run = append $run . }}{{ end }}
    {{- end }}
  {{- end }}
  {{- $_ := set $commands "backup" (concat $run $backup.arguments) }}
{{- end }}
{{- if .Values.console.enabled }}
  {{- $run := list "console" "--port" "8080" }}
  {{- if .Values.console.registrySecret }}
    {{- $run = append $run "--schema-registry-credentials=/etc/tidemark/registry/credentials" }}
  {{- end }}
  {{- $_ := set $commands "console" (concat $run (.Values.console.arguments | default list)) }}
{{- end }}
{{- range $name, $command := $commands }}
{{- $labels := include "tidemark.labels" (list $ $name) | fromYaml }}
{{- $own := eq $name "backup" | ternary $backup $.Values.console }}
{{- $env := eq $name "backup" | ternary (include "tidemark.backupEnv" $ | fromJsonArray) list }}
---
apiVersion: apps/v1
kind: Deployment
metadata:
  {{- include "tidemark.metadata" (list $ $name (print $.Release.Name "-" $name)) | nindent 2 }}
spec:
  replicas: 1
  # A repository has one writer.
  strategy: {type: Recreate}
  selector:
    matchLabels: {{ toJson $labels }}
  template:
    metadata:
      {{- include "tidemark.toolMetadata" (list $ $name) | nindent 6 }}
    spec:
      {{- include "tidemark.pod" $ | nindent 6 }}
      {{- if $own.serviceAccount }}
      serviceAccountName: {{ quote $own.serviceAccount }}
      {{- else }}
      automountServiceAccountToken: false
      {{- end }}
      containers:
        - name: {{ $name }}
          args: {{ concat $command (list "--bootstrap-server" (include "tidemark.bootstrap" $)) | toJson }}
          {{- if eq $name "backup" }}
          ports:
            - {name: metrics, containerPort: 9400}
          {{- end }}
          {{- with $own.envSecret }}
          envFrom:
            - secretRef: {name: {{ quote . }}}
          {{- end }}
          {{- include "tidemark.tool" (list $ $env) | nindent 10 }}
            {{- if $own.claim }}
            - {name: backup, mountPath: /backup}
            {{- end }}
            {{- if $own.registrySecret }}
            - {name: registry, mountPath: /etc/tidemark/registry, readOnly: true}
            {{- end }}
      volumes:
        {{- include "tidemark.toolVolumes" $ | nindent 8 }}
        {{- with $own.registrySecret }}
        - {name: registry, secret: {secretName: {{ quote . }}, items: [{key: credentials, path: credentials}]}}
        {{- end }}
        {{- with $own.claim }}
        - {name: backup, persistentVolumeClaim: {claimName: {{ quote . }}}}
        {{- end }}
{{- end }}
