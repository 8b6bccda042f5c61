{{- /* Helm's own functions cannot put a node's identity into a certificate, and would make new CAs wherever it cannot look up. */}}
{{- if include "tidemark.issues" . }}
{{- $release := .Release.Name }}
{{- $name := print $release "-issue-certificates" }}
{{- $secrets := list (print $release "-ca") (print $release "-admin") }}
{{- $words := list (.Files.Get "files/issue-certificates.sh") "issue-certificates.sh" $release }}
{{- range $id := until (int .Values.replicas) }}
  {{- $secrets = append $secrets (print $release "-node-" $id) }}
  {{- $words = append $words (include "tidemark.certifiedHosts" (list $ $id)) }}
{{- end }}
{{- $metadata := include "tidemark.metadata" (list . "hook" $name) | fromYaml }}
{{- $hook := dict "helm.sh/hook" "pre-install,pre-upgrade" "helm.sh/hook-delete-policy" "before-hook-creation,hook-succeeded" }}
{{- $access := merge (dict "annotations" (merge (dict "helm.sh/hook-weight" "0") $hook)) $metadata }}
{{- $job := merge (dict "helm.sh/hook-weight" "1" "helm.sh/hook-output-log-policy" "hook-failed") $hook -}}
apiVersion: v1
kind: ServiceAccount
metadata: {{ toJson $access }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {{ toJson $access }}
rules:
  - {apiGroups: [""], resources: [secrets], verbs: [create, patch], resourceNames: {{ toJson $secrets }}}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {{ toJson $access }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: {{ $name }}}
subjects:
  - {kind: ServiceAccount, name: {{ $name }}, namespace: {{ quote .Release.Namespace }}}
---
apiVersion: batch/v1
kind: Job
metadata: {{ merge (dict "annotations" $job) $metadata | toJson }}
spec:
  backoffLimit: 2
  ttlSecondsAfterFinished: 86400
  template:
    metadata:
      {{- include "tidemark.toolMetadata" (list . "hook") | nindent 6 }}
    spec:
      {{- include "tidemark.pod" . | nindent 6 }}
      serviceAccountName: {{ $name }}
      restartPolicy: Never
      containers:
        - name: issue-certificates
          command: [bash, -c]
          args: {{ toJson $words | replace "$" "$$" }}
          {{- include "tidemark.tool" (list . (list (dict "name" "MOUNTS" "value" "/etc/tidemark"))) | nindent 10 }}
            - {name: ca, mountPath: /etc/tidemark/ca, readOnly: true}
      volumes:
        {{- include "tidemark.toolVolumes" . | nindent 8 }}
        - {name: ca, secret: {secretName: {{ $release }}-ca, optional: true}}
{{- end }}
