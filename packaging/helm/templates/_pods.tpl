{{/* The fields that all pods share. Service links would add variables whose names start with TIDEMARK_. */}}
{{- define "tidemark.pod" -}}
enableServiceLinks: false
securityContext: {{ toJson .Values.podSecurityContext }}
imagePullSecrets: {{ toJson .Values.imagePullSecrets }}
nodeSelector: {{ toJson .Values.nodeSelector }}
tolerations: {{ toJson .Values.tolerations }}
{{- end }}

{{/* The fields that all containers share. */}}
{{- define "tidemark.container" -}}
image: {{ .Values.image | quote }}
imagePullPolicy: {{ .Values.imagePullPolicy }}
terminationMessagePolicy: FallbackToLogsOnError
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities: {drop: [ALL]}
{{- end }}

{{- define "tidemark.clientProperties" -}}
ssl.ca.location=/etc/tidemark/client/node-ca.crt
ssl.certificate.location=/etc/tidemark/client/admin.crt
ssl.key.location=/etc/tidemark/client/admin.key
{{- end }}

{{/* Takes (list $ component). A tool's pod carries its client settings, because a hook runs before any other resource exists. */}}
{{- define "tidemark.toolMetadata" -}}
{{- $values := (first .).Values -}}
{{- $own := dict -}}
{{- if include "tidemark.tls" (first .) -}}
  {{- $_ := set $own "tidemark/client" (include "tidemark.clientProperties" .) -}}
{{- end -}}
labels: {{ include "tidemark.labels" . | fromYaml | toJson }}
annotations: {{ merge $own (default dict $values.toolPodAnnotations) | toJson }}
{{- end }}

{{/* Takes (list $ env). A container that runs commands as the super user. It ends with volumeMounts, so that more can follow. */}}
{{- define "tidemark.tool" -}}
{{- $values := (first .).Values -}}
{{- $env := last . -}}
{{- if include "tidemark.tls" (first .) -}}
  {{- $env = append $env (dict "name" "TIDEMARK_CLIENT_CONFIG" "value" "/etc/tidemark/client/client.properties") -}}
{{- end -}}
{{ include "tidemark.container" (first .) }}
resources: {{ toJson $values.toolResources }}
{{- with $env }}
env: {{ toJson . }}
{{- end }}
volumeMounts:
  - {name: tmp, mountPath: /tmp}
  {{- if include "tidemark.tls" (first .) }}
  - {name: client, mountPath: /etc/tidemark/client, readOnly: true}
  {{- end }}
{{- end }}

{{/* The environment of the backup and its jobs, as a JSON list. A pod waits for the Secret, and never backs up unencrypted. */}}
{{- define "tidemark.backupEnv" -}}
{{- $env := list -}}
{{- with .Values.backup.passphraseSecret -}}
  {{- $source := dict "secretKeyRef" (dict "name" . "key" "passphrase") -}}
  {{- $env = list (dict "name" "TIDEMARK_BACKUP_PASSPHRASE" "valueFrom" $source) -}}
{{- end -}}
{{ toJson $env }}
{{- end }}

{{/* The Secrets are optional because Argo CD runs upgrade hooks before the first installation too. */}}
{{- define "tidemark.toolVolumes" -}}
- {name: tmp, emptyDir: {}}
{{- if include "tidemark.tls" . }}
- name: client
  projected:
    sources:
      - downwardAPI:
          items: [{path: client.properties, fieldRef: {fieldPath: "metadata.annotations['tidemark/client']"}}]
      - secret:
          name: {{ .Release.Name }}-admin
          optional: true
          items: [{key: tls.crt, path: admin.crt}, {key: tls.key, path: admin.key}]
      - secret:
          name: {{ .Release.Name }}-node-0
          optional: true
          items: [{key: ca.crt, path: node-ca.crt}]
{{- end }}
{{- end }}
