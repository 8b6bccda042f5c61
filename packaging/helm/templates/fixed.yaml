{{- /* Lets the hooks refuse a change where Helm cannot look up the StatefulSet. */ -}}
apiVersion: v1
kind: ConfigMap
metadata:
  {{- include "tidemark.metadata" (list . "hook" (print .Release.Name "-fixed")) | nindent 2 }}
immutable: true
data: {{ include "tidemark.fixed" . }}
