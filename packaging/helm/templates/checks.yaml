{{- /* The rules that values.schema.json cannot express. This file renders no resource. */}}
{{- $v := .Values }}
{{- $tls := include "tidemark.tls" . }}
{{- if not $v.image }}
  {{- fail "image is not set; build one as docs/operations/containers.md describes, push it to your registry and pass --set image=NAME:TAG" }}
{{- end }}
{{- if not (regexMatch "^[a-z][a-z0-9-]{0,39}$" .Release.Name) }}
  {{- fail "the release name becomes a Service name; start it with a letter, and use at most 40 letters, digits and hyphens" }}
{{- end }}
{{- if lt (int $v.replicas) (int $v.voters) }}
  {{- fail (printf "replicas is %v, but the %v voters need a pod each; raise replicas, or install a new cluster with fewer voters" $v.replicas $v.voters) }}
{{- end }}
{{- if gt (int $v.replicas) (int $v.maxReplicas) }}
  {{- fail (printf "replicas is %v, but maxReplicas is %v; raise maxReplicas" $v.replicas $v.maxReplicas) }}
{{- end }}
{{- if not (dig "limits" "memory" "" $v.resources) }}
  {{- fail "resources.limits.memory is not set, so a node would size its heap from the whole host; set it" }}
{{- end }}
{{- if and $v.tls.certManager (not $tls) }}
  {{- fail "tls.certManager has no effect without TLS; set tls.enabled=true" }}
{{- end }}

{{- /* A feature gate labels pods before 1.35 too, but --reuse-values also brings "pod" from the defaults of an older chart. */}}
{{- if and (gt (int $v.replicas) 1) (semverCompare "<1.35.0-0" .Capabilities.KubeVersion.Version) }}
  {{- $pod := lookup "v1" "Pod" .Release.Namespace (print .Release.Name "-0") }}
  {{- $unlabelled := and (dig "spec" "nodeName" "" $pod) (not (dig "metadata" "labels" "topology.kubernetes.io/zone" "" $pod)) }}
  {{- if or (not $v.rackFrom) (and (eq $v.rackFrom "pod") $unlabelled) }}
    {{- fail (printf "Kubernetes %s gives pods no zone label, so one zone could have every replica of a partition; set rackFrom=node, which needs a ClusterRole, or rackFrom=none if the hosts are in one zone" .Capabilities.KubeVersion.Version) }}
  {{- end }}
{{- end }}

{{- /* Kubernetes may accept such a StatefulSet, and then refuse the pod that replaces a running one. */}}
{{- range $key, $resources := pick $v "resources" "toolResources" }}
  {{- range $name, $request := $resources.requests }}
    {{- $limit := get (default dict $resources.limits) $name }}
    {{- if and $limit (gt (toString $request | include "tidemark.number" | float64) (toString $limit | include "tidemark.number" | float64)) }}
      {{- fail (printf "%s.requests.%s is %v, which is above its limit of %v; lower the request too" $key $name $request $limit) }}
    {{- end }}
  {{- end }}
{{- end }}
{{- $volumes := list }}
{{- range $v.extraVolumes }}
  {{- if has .name (concat $volumes (list "data" "tmp" "config" "tls")) }}
    {{- fail (printf "extraVolumes: the pods already have a volume named %s; choose another name" .name) }}
  {{- end }}
  {{- $volumes = append $volumes .name }}
{{- end }}
{{- $paths := list "/var/lib/tidemark" "/tmp" "/etc/tidemark/config" "/etc/tidemark/tls" }}
{{- range $v.extraVolumeMounts }}
  {{- if not (has .name $volumes) }}
    {{- fail (printf "extraVolumeMounts: there is no volume named %s; add it to extraVolumes" .name) }}
  {{- end }}
  {{- $path := clean .mountPath }}
  {{- range $paths }}
    {{- if hasPrefix (print . "/") (print $path "/") }}
      {{- fail (printf "extraVolumeMounts: the volume at %s already covers %s; choose another mountPath" . $path) }}
    {{- end }}
  {{- end }}
  {{- $paths = append $paths $path }}
{{- end }}

{{- if $v.external.enabled }}
  {{- if not $v.external.host }}
    {{- fail "external.host is not set; give the name that outside clients dial, such as kafka-{id}.example.com" }}
  {{- end }}
  {{- if and (eq $v.external.type "LoadBalancer") (not (contains "{id}" $v.external.host)) }}
    {{- fail "external.host needs {id}, because each pod has its own load balancer; write it as kafka-{id}.example.com" }}
  {{- end }}
  {{- if and $v.external.sourceRanges (ne $v.external.type "LoadBalancer") }}
    {{- fail "external.sourceRanges cannot restrict a NodePort; remove it and use a firewall" }}
  {{- end }}
  {{- if and $v.external.tlsSecret (not $tls) }}
    {{- fail "external.tlsSecret needs TLS between the nodes too; set tls.enabled=true" }}
  {{- end }}
  {{- if not (or $tls $v.external.allowPlaintext) }}
    {{- fail "external access without TLS gives everyone full access; set tls.enabled=true, or accept that with external.allowPlaintext=true" }}
  {{- end }}
{{- end }}

{{- if and ($v.tier).url (not (regexMatch "^(s3|azure|gs)://." ($v.tier).url)) }}
  {{- fail "tier.url must be a store that all pods share; give an s3://, azure:// or gs:// location" }}
{{- end }}

{{- if and $v.backup.enabled (not (regexMatch "^(s3|azure|gs)://." $v.backup.repository)) }}
  {{- if not (and $v.backup.claim (regexMatch "^/backup(/|$)" (clean $v.backup.repository))) }}
    {{- fail "backup.repository must outlive its pod; give an s3://, azure:// or gs:// location, or a directory under /backup together with backup.claim" }}
  {{- end }}
{{- end }}
{{- if and $v.monitoring.rules (not (fromYaml $v.monitoring.rules).groups) }}
  {{- fail "monitoring.rules is not the text of a Prometheus rule file; pass the file with --set-file" }}
{{- end }}

{{- /* A volume outlives its release, so this also covers a reinstallation. */}}
{{- $claim := printf "data-%s-0" .Release.Name }}
{{- $installed := lookup "v1" "PersistentVolumeClaim" .Release.Namespace $claim | dig "metadata" "annotations" dict }}
{{- range $name, $wanted := dict "voters" (toString $v.voters) "clusterId" (include "tidemark.clusterId" .) }}
  {{- $present := get $installed (print "tidemark/" $name) }}
  {{- if and $present (ne $present $wanted) }}
    {{- fail (printf "%s cannot change to %s, because the volume %s belongs to a cluster with %s=%s; keep that value, or install under another name" $name $wanted $claim $name $present) }}
  {{- end }}
{{- end }}

{{- with lookup "apps/v1" "StatefulSet" .Release.Namespace .Release.Name }}
  {{- $present := include "tidemark.fixedIn" . | fromJson }}
  {{- range $name, $wanted := include "tidemark.fixed" $ | fromJson }}
    {{- if ne (get $present $name) $wanted }}
      {{- fail (printf "%s cannot change to '%s', because the StatefulSet has '%s'; keep that value, or see \"Fixed values\" in docs/operations/kubernetes.md" $name $wanted (get $present $name)) }}
    {{- end }}
  {{- end }}
{{- end }}

{{- range include "tidemark.mounted" . | fromJson }}
  {{- $before := get . (printf "%s-0.properties" $.Release.Name) }}
  {{- $after := include "tidemark.properties" (list $ 0) }}
  {{- $switches := ne (contains "\nssl.ca.location=" $before) (contains "\nssl.ca.location=" $after) }}
  {{- if and $before $switches (not (contains "\nssl.node.mode=accept" (print $before $after))) }}
    {{- fail "changing tls.enabled in one step would split the cluster; follow docs/operations/securing-a-cluster.md, with its settings under settings" }}
  {{- end }}
{{- end }}
