{{/* A hash survives upgrades, reinstallation and rendering without a cluster. */}}
{{- define "tidemark.clusterId" -}}
{{ .Values.clusterId | default (printf "%s/%s" .Release.Namespace .Release.Name | sha256sum | trunc 22) }}
{{- end }}

{{- define "tidemark.domain" -}}
{{ .Release.Namespace }}.svc.{{ .Values.clusterDomain }}
{{- end }}

{{/* Takes (list $ id). */}}
{{- define "tidemark.host" -}}
{{ (first .).Release.Name }}-{{ last . }}.{{ include "tidemark.domain" (first .) }}
{{- end }}

{{/* Takes (list $ id). */}}
{{- define "tidemark.externalHost" -}}
{{ (first .).Values.external.host | replace "{id}" (toString (last .)) }}
{{- end }}

{{/* Takes (list $ id). */}}
{{- define "tidemark.externalPort" -}}
{{- $external := (first .).Values.external -}}
{{ eq $external.type "NodePort" | ternary (add $external.firstNodePort (last .)) (int $external.port) }}
{{- end }}

{{/* A quorum has a running voter among the first three pods, and the bootstrap Service may have no ready pod. */}}
{{- define "tidemark.bootstrap" -}}
{{- range $id := until (min 3 (int .Values.replicas) | int) }}{{ if $id }},{{ end }}{{ include "tidemark.host" (list $ $id) }}:9092{{ end }}
{{- end }}

{{/* Takes (list $ component). Has no version, so that a new chart alone restarts no pod. */}}
{{- define "tidemark.labels" -}}
app.kubernetes.io/name: tidemark
app.kubernetes.io/instance: {{ (first .).Release.Name | quote }}
app.kubernetes.io/component: {{ last . }}
{{- end }}

{{/* Takes (list $ component name). */}}
{{- define "tidemark.metadata" -}}
name: {{ last . | quote }}
namespace: {{ (first .).Release.Namespace | quote }}
labels:
  {{- include "tidemark.labels" (initial .) | nindent 2 }}
{{- end }}
