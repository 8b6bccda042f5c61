{{- if .Values.monitoring.podMonitor }}
---
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  {{- include "tidemark.metadata" (list . "monitoring" .Release.Name) | nindent 2 }}
    {{- with .Values.monitoring.labels }}{{ toYaml . | nindent 4 }}{{ end }}
spec:
  selector:
    matchLabels:
      app.kubernetes.io/name: tidemark
      app.kubernetes.io/instance: {{ quote .Release.Name }}
  # The alert rules and the dashboard rely on the nodes' job name and on the cluster label.
  podMetricsEndpoints:
    {{- range $port, $job := dict "http" "tidemark" "metrics" "tidemark-backup" }}
    - port: {{ $port }}
      relabelings:
        - {targetLabel: job, replacement: {{ $job }}}
        - {targetLabel: cluster, replacement: "{{ $.Release.Namespace }}/{{ $.Release.Name }}"}
        - {targetLabel: instance, sourceLabels: [__meta_kubernetes_pod_name]}
        {{- if and $.Values.monitoring.kafkaCompatible (eq $job "tidemark") }}
        - {targetLabel: strimzi_io_cluster, replacement: {{ quote $.Release.Name }}}
        - {targetLabel: strimzi_io_name, replacement: "{{ $.Release.Name }}-kafka"}
        - {targetLabel: kubernetes_pod_name, sourceLabels: [__meta_kubernetes_pod_name]}
        - {targetLabel: container, replacement: kafka}
        {{- end }}
    {{- end }}
{{- end }}
{{- if .Values.monitoring.rules }}
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  {{- include "tidemark.metadata" (list . "monitoring" .Release.Name) | nindent 2 }}
    {{- with .Values.monitoring.labels }}{{ toYaml . | nindent 4 }}{{ end }}
spec:
  {{- fromYaml .Values.monitoring.rules | toYaml | nindent 2 }}
{{- end }}
