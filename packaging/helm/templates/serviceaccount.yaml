{{- $annotations := (.Values.tier).serviceAccountAnnotations }}
{{- if or (eq (toString .Values.rackFrom) "node") $annotations -}}
apiVersion: v1
kind: ServiceAccount
metadata:
  {{- include "tidemark.metadata" (list . "node" .Release.Name) | nindent 2 }}
  {{- with $annotations }}
  annotations: {{ toJson . }}
  {{- end }}
{{- end }}
