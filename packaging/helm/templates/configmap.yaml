{{- /* The files of running pods outlive the upgrade that replaces those pods, so that one can restart before its turn. */}}
{{- $maps := include "tidemark.mounted" . | fromJson }}
{{- $prefix := include "tidemark.configPrefix" . }}
{{- range $name, $data := $maps }}
  {{- if regexMatch (printf "^%s-[0-9]+$" $prefix) $name }}
    {{- $_ := unset $maps $name }}
  {{- end }}
{{- end }}
{{- /*
An older chart's pods and its users' own read the ConfigMap with the release's name. It stays as it is while a node mounts it.
Only a tool that has asked a cluster knows the kinds of its API. Any other cannot check that, so it leaves the ConfigMap alone.
*/}}
{{- $copy := dict }}
{{- if and (.Capabilities.APIVersions.Has "v1/ConfigMap") (not (hasKey $maps .Release.Name)) }}
  {{- $_ := set $maps .Release.Name $copy }}
{{- end }}
{{- if include "tidemark.tls" . }}
  {{- $_ := set $copy "client.properties" (include "tidemark.clientProperties" .) }}
{{- end }}
{{- if eq (toString .Values.rackFrom) "node" }}
  {{- $_ := set $copy "add-rack.sh" (.Files.Get "files/add-rack.sh") }}
{{- end }}
{{- range $id := until (int .Values.replicas) }}
  {{- $file := dict (printf "%s-%d.properties" $.Release.Name $id) (include "tidemark.properties" (list $ $id)) }}
  {{- $_ := set $maps (printf "%s-%d" $prefix $id) $file }}
  {{- $_ := merge $copy $file }}
{{- end }}
{{- range $name, $data := $maps }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  {{- include "tidemark.metadata" (list $ "node" $name) | nindent 2 }}
  annotations:
    argocd.argoproj.io/sync-options: PruneLast=true
data:
  {{- range $file, $text := $data }}
  {{ $file }}: |
    {{- trim $text | nindent 4 }}
  {{- end }}
{{- end }}
