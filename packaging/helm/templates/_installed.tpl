{{/* A quantity such as 1.5Gi or 500m as a number. */}}
{{- define "tidemark.number" -}}
{{- $number := regexFind "^[0-9.]+([eE][-+]?[0-9]+)?" . | float64 }}
{{- $unit := regexFind "[A-Za-z]*$" . }}
{{- range until (get (dict "k" 1 "K" 1 "M" 2 "G" 3 "T" 4 "P" 5 "E" 6) (trunc 1 $unit) | int) }}
  {{- $number = mulf $number (hasSuffix "i" $unit | ternary 1024 1000) }}
{{- end }}
{{- eq $unit "m" | ternary (divf $number 1000) $number }}
{{- end }}

{{/* A size in bytes. Kubernetes stores another spelling than it was given. */}}
{{- define "tidemark.bytes" -}}
{{ include "tidemark.number" . | ceil | int64 }}
{{- end }}

{{/* The values in the fields of the StatefulSet that Kubernetes refuses to change, as JSON. */}}
{{- define "tidemark.fixed" -}}
{{ dict "voters" (toString .Values.voters) "clusterId" (include "tidemark.clusterId" .)
  "storage.size" (print (include "tidemark.bytes" .Values.storage.size) " bytes") "storage.className" .Values.storage.className
  "headlessService" (not (empty .Values.headlessService) | toString) | toJson }}
{{- end }}

{{/* Takes a StatefulSet. The same values as it has them. */}}
{{- define "tidemark.fixedIn" -}}
{{- $claim := first .spec.volumeClaimTemplates -}}
{{ dict "voters" (get $claim.metadata.annotations "tidemark/voters") "clusterId" (get $claim.metadata.annotations "tidemark/clusterId")
  "storage.size" (print (include "tidemark.bytes" $claim.spec.resources.requests.storage) " bytes")
  "storage.className" (dig "storageClassName" "" $claim.spec)
  "headlessService" (ne .spec.serviceName .metadata.name | toString) | toJson }}
{{- end }}

{{/* The data of the ConfigMaps that the installed nodes mount, by name, as JSON. Empty under helm template. */}}
{{- define "tidemark.mounted" -}}
{{- $set := lookup "apps/v1" "StatefulSet" .Release.Namespace .Release.Name }}
{{- $pods := list (dig "spec" "template" dict $set) }}
{{- range $id := until (max (dig "spec" "replicas" 0 $set) (int .Values.replicas) | int) }}
  {{- $pods = append $pods (lookup "v1" "Pod" $.Release.Namespace (printf "%s-%d" $.Release.Name $id)) }}
{{- end }}
{{- $names := list }}
{{- range $pod := $pods }}
  {{- range $volume := dig "spec" "volumes" list $pod }}
    {{- if eq $volume.name "config" }}
      {{- /* An older chart has one ConfigMap and no projection. */}}
      {{- range dig "projected" "sources" (list $volume) $volume }}
        {{- $names = append $names .configMap.name }}
      {{- end }}
    {{- end }}
  {{- end }}
{{- end }}
{{- $found := dict }}
{{- range $name := uniq $names }}
  {{- with lookup "v1" "ConfigMap" $.Release.Namespace $name }}
    {{- $_ := set $found $name .data }}
  {{- end }}
{{- end }}
{{- toJson $found }}
{{- end }}
