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

{{/* A container that runs commands as the super user. It ends with volumeMounts, so that more can follow. */}}
{{- define "tidemark.tool" -}}
{{ include "tidemark.container" . }}
resources: {{ toJson .Values.toolResources }}
{{- if .Values.tls.enabled }}
env:
  - {name: TIDEMARK_CLIENT_CONFIG, value: /etc/tidemark/client/client.properties}
{{- end }}
volumeMounts:
  - {name: tmp, mountPath: /tmp}
  {{- if .Values.tls.enabled }}
  - {name: client, mountPath: /etc/tidemark/client, readOnly: true}
  {{- end }}
{{- end }}

{{/* The sources are optional because Argo CD runs upgrade hooks before the first installation too. */}}
{{- define "tidemark.toolVolumes" -}}
- {name: tmp, emptyDir: {}}
{{- if .Values.tls.enabled }}
- name: client
  projected:
    sources:
      - configMap:
          name: {{ .Release.Name }}
          optional: true
          items: [{key: client.properties, path: client.properties}]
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
