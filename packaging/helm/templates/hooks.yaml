{{- /* Hooks run before the new ConfigMaps exist, so they carry their input as arguments. Kubernetes reads $$ as $. */}}
{{- $guard := .Files.Get "files/check-fixed.sh" }}
{{- $fixed := list }}
{{- range $name, $value := include "tidemark.fixed" . | fromJson }}
  {{- $fixed = append $fixed (print $name "=" $value) }}
{{- end }}
{{- $env := list (dict "name" "FIXED" "value" (join "\n" $fixed)) (dict "name" "INSTALLED" "value" "/etc/tidemark/fixed") }}
{{- if not (include "tidemark.tls" .) }}
  {{- $env = append $env (dict "name" "TIDEMARK_INSECURE" "value" "true") }}
{{- end }}
{{- /* Only such a tool, like Argo CD, updates the copy of the settings every time; see configmap.yaml. */}}
{{- $compares := and (.Capabilities.APIVersions.Has "v1/ConfigMap") (include "tidemark.mounted" . | fromJson | empty) }}
{{- $check := list (.Files.Get "files/check-settings.sh") "check-settings.sh" (include "tidemark.properties" (list . 0)) $compares }}
{{- $v := .Values }}
{{- $scale := list (.Files.Get "files/scale.sh") "scale.sh" }}
{{- $size := list (int $v.replicas) (int $v.scaleDownSeconds) (include "tidemark.bootstrap" .)
  .Release.Name .Release.Namespace $v.clusterDomain }}
{{- /* A reinstallation may be smaller than the cluster whose volumes it finds. */}}
{{- $wasLarger := lookup "v1" "PersistentVolumeClaim" .Release.Namespace (printf "data-%s-%d" .Release.Name (int $v.replicas)) }}
{{- $after := print "post-upgrade,post-rollback" (empty $wasLarger | ternary "" ",post-install") }}
{{- $jobs := list
  (dict "name" "check-settings" "hook" "pre-install,pre-upgrade" "retries" 0 "words" $check)
  (dict "name" "decommission" "hook" "pre-upgrade,pre-rollback" "retries" 1 "words" (concat $scale (list "before") $size))
  (dict "name" "unregister" "hook" $after "retries" 3 "words" (concat $scale (list "after") $size)) }}
{{- range $weight, $job := $jobs }}
---
apiVersion: batch/v1
kind: Job
metadata:
  {{- include "tidemark.metadata" (list $ "hook" (print $.Release.Name "-" $job.name)) | nindent 2 }}
  annotations:
    helm.sh/hook: {{ $job.hook }}
    helm.sh/hook-weight: {{ quote $weight }}
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
    helm.sh/hook-output-log-policy: hook-failed
spec:
  backoffLimit: {{ $job.retries }}
  ttlSecondsAfterFinished: 86400
  template:
    metadata:
      {{- include "tidemark.toolMetadata" (list $ "hook") | nindent 6 }}
    spec:
      {{- include "tidemark.pod" $ | nindent 6 }}
      automountServiceAccountToken: false
      restartPolicy: Never
      containers:
        - name: {{ $job.name }}
          command: [bash, -c]
          args: {{ prepend (rest $job.words) (print $guard (first $job.words)) | toStrings | toJson | replace "$" "$$" }}
          {{- include "tidemark.tool" (list $ $env) | nindent 10 }}
            - {name: fixed, mountPath: /etc/tidemark/fixed, readOnly: true}
      volumes:
        {{- include "tidemark.toolVolumes" $ | nindent 8 }}
        - name: fixed
          projected:
            sources:
              - configMap: {name: {{ $.Release.Name }}-fixed, optional: true}
              - configMap:
                  name: {{ $.Release.Name }}
                  optional: true
                  items: [{key: {{ $.Release.Name }}-0.properties, path: node.properties}]
{{- end }}
