apiVersion: v1
kind: ConfigMap
metadata:
  {{- include "tidemark.metadata" (list . "node" .Release.Name) | nindent 2 }}
data:
  {{- range $id := until (int .Values.replicas) }}
  {{ $.Release.Name }}-{{ $id }}.properties: |
    {{- include "tidemark.properties" (list $ $id) | trim | nindent 4 }}
  {{- end }}
  {{- if .Values.tls.enabled }}
  client.properties: |
    ssl.ca.location=/etc/tidemark/client/node-ca.crt
    ssl.certificate.location=/etc/tidemark/client/admin.crt
    ssl.key.location=/etc/tidemark/client/admin.key
  {{- end }}
  {{- if eq .Values.rackFrom "node" }}
  add-rack.sh: |
    {{- .Files.Get "files/add-rack.sh" | trim | nindent 4 }}
  {{- end }}
