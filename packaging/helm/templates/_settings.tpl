{{/*
Takes (list result prefix map) and adds the map's settings to result as text. "--set settings.a.b=1" nests its keys,
Helm reads every number as a float, and YAML reads "off" as false.
*/}}
{{- define "tidemark.flatten" }}
  {{- $result := first . }}
  {{- $prefix := index . 1 }}
  {{- range $name, $value := last . }}
    {{- $key := print $prefix $name }}
    {{- if kindIs "map" $value }}
      {{- include "tidemark.flatten" (list $result (print $key ".") $value) }}
    {{- else if kindIs "slice" $value }}
      {{- fail (printf "settings: %s is a list; write it as one string" $key) }}
    {{- else if kindIs "invalid" $value }}
    {{- else if kindIs "string" $value }}
      {{- $_ := set $result $key (trim $value) }}
    {{- else if and (kindIs "float64" $value) (gt (float64 $value) 9e15) }}
      {{- fail (printf "settings: %s is too large for Helm to read exactly; put it in quotes" $key) }}
    {{- else if and (hasSuffix ".mode" $key) (eq (toJson $value) "false") }}
      {{- $_ := set $result $key "off" }}
    {{- else }}
      {{- $_ := set $result $key (toJson $value) }}
    {{- end }}
  {{- end }}
{{- end }}

{{/* Takes (list $ id). The defaults that "settings" may override, as YAML. */}}
{{- define "tidemark.defaultSettings" }}
{{- $values := (first .).Values }}
auto.create.topics.enable: "true"
balancer.mode: balance
quorum.auto.replace: "true"
{{- if $values.monitoring.kafkaCompatible }}
metrics.kafka.names.enable: "true"
kafka.offsets.format.enable: "true"
{{- end }}
{{- if include "tidemark.tls" (first .) }}
ssl.certificate.location: /etc/tidemark/tls/node-{{ last . }}.crt
ssl.key.location: /etc/tidemark/tls/node-{{ last . }}.key
ssl.ca.location: /etc/tidemark/tls/node-{{ last . }}-ca.crt
ssl.client.ca.location: /etc/tidemark/tls/client-ca.crt
ssl.principal.mapping.rules: RULE:^CN=([^,]+)$/$1/,DEFAULT
authentication.required: "true"
authorizer.mode: enforce
super.users: User:admin
metrics.anonymous: "{{ $values.monitoring.podMonitor }}"
{{- if and $values.external.enabled $values.external.tlsSecret }}
listener.name.external.ssl.certificate.location: /etc/tidemark/tls/external.crt
listener.name.external.ssl.key.location: /etc/tidemark/tls/external.key
{{- end }}
{{- end }}
{{- end }}

{{/* Takes (list $ id). The settings that the chart's other resources rely on, as YAML. */}}
{{- define "tidemark.fixedSettings" }}
{{- $root := first . }}
{{- $external := $root.Values.external.enabled }}
node.id: "{{ last . }}"
process.roles: broker{{ if lt (last .) (int $root.Values.voters) }},quorum{{ end }}
cluster.id: {{ include "tidemark.clusterId" $root | quote }}
format.if.empty: "true"
log.dirs: /var/lib/tidemark
listeners: INTERNAL://0.0.0.0:9092{{ if $external }},EXTERNAL://0.0.0.0:9095{{ end }}
advertised.listeners: INTERNAL://{{ include "tidemark.host" . }}:9092
  {{- if $external }},EXTERNAL://{{ include "tidemark.externalHost" . }}:{{ include "tidemark.externalPort" . }}{{ end }}
inter.broker.listener.name: INTERNAL
controller.listener: 0.0.0.0:9093
controller.quorum.voters: {{ range $id := until (int $root.Values.voters) }}
  {{- if $id }},{{ end }}{{ $id }}@{{ include "tidemark.host" (list $root $id) }}:9093:9092
{{- end }}
metrics.listener: 0.0.0.0:9094
controlled.shutdown.safe.wait.ms: "{{ mul $root.Values.safeStopSeconds 1000 }}"
{{- with ($root.Values.tier).url }}
remote.log.storage.url: {{ quote . }}
{{- end }}
{{- end }}

{{/* Takes (list $ id). A node's properties file. */}}
{{- define "tidemark.properties" }}
  {{- $fixed := include "tidemark.fixedSettings" . | fromYaml }}
  {{- $all := include "tidemark.defaultSettings" . | fromYaml }}
  {{- include "tidemark.flatten" (list $all "" (first .).Values.settings) }}
  {{- range $key, $value := $fixed }}
    {{- if hasKey $all $key }}
      {{- fail (printf "settings: the chart sets %s itself; remove it, and see values.yaml for the value that controls it" $key) }}
    {{- end }}
    {{- $_ := set $all $key $value }}
  {{- end }}
  {{- range $key, $value := $all }}
    {{- printf "%s=%s\n" $key ($value | replace "\\" "\\\\" | replace "\n" "\\n") }}
  {{- end }}
{{- end }}

{{/*
The start of the names of the nodes' ConfigMaps. Other settings get other names, so only an accepted StatefulSet puts them
to use. Two files stand for all, so that scaling restarts no pod.
*/}}
{{- define "tidemark.configPrefix" -}}
{{ .Release.Name }}-{{ print (include "tidemark.properties" (list . 0)) (include "tidemark.properties" (list . 1)) | sha256sum | trunc 10 }}
{{- end }}
