{{/*
"true" if the release uses TLS, otherwise empty. Without tls.enabled, an installed release keeps its mode and a new one has TLS.
The result is kept in the values, so that Helm looks it up once.
*/}}
{{- define "tidemark.tls" -}}
{{- $tls := .Values.tls -}}
{{- if not (hasKey $tls "inForce") -}}
  {{- $on := $tls.enabled -}}
  {{- if kindIs "invalid" $on -}}
    {{- $set := lookup "apps/v1" "StatefulSet" .Release.Namespace .Release.Name -}}
    {{- $on = empty $set -}}
    {{- range dig "spec" "template" "spec" "volumes" list $set -}}
      {{- $on = or $on (eq .name "tls") -}}
    {{- end -}}
  {{- end -}}
  {{- $_ := set $tls "inForce" $on -}}
{{- end -}}
{{- if $tls.inForce }}true{{ end -}}
{{- end }}

{{/* "true" if a hook issues the certificates. tls.enabled=true leaves that to the user, unless the chart has issued them before. */}}
{{- define "tidemark.issues" -}}
{{- if and (include "tidemark.tls" .) (not .Values.tls.certManager) -}}
  {{- if or (kindIs "invalid" .Values.tls.enabled) (lookup "v1" "Secret" .Release.Namespace (print .Release.Name "-ca")) }}true{{ end -}}
{{- end -}}
{{- end }}

{{/* Takes (list $ id). The names and addresses in a node's certificate, separated by commas. */}}
{{- define "tidemark.certifiedHosts" -}}
{{- $root := first . -}}
{{- $release := $root.Release.Name -}}
{{- $hosts := list (include "tidemark.host" .) $release (print $release "." $root.Release.Namespace)
  (print $release "." $root.Release.Namespace ".svc") (print $release "." (include "tidemark.domain" $root)) -}}
{{- if and $root.Values.external.enabled (not $root.Values.external.tlsSecret) -}}
  {{- $hosts = append $hosts (include "tidemark.externalHost" .) -}}
{{- end -}}
{{ join "," $hosts }}
{{- end }}
