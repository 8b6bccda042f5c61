apiVersion: v1
kind: Service
metadata:
  {{- include "tidemark.metadata" (list . "node" .Release.Name) | nindent 2 }}
spec:
  selector:
    {{- include "tidemark.labels" (list . "node") | nindent 4 }}
  ports:
    - {name: tcp-client, port: 9092}
{{- if .Values.headlessService }}
---
apiVersion: v1
kind: Service
metadata:
  {{- include "tidemark.metadata" (list . "node" (print .Release.Name "-pods")) | nindent 2 }}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    {{- include "tidemark.labels" (list . "node") | nindent 4 }}
  ports:
    - {name: http, port: 9094}
{{- end }}
{{- range $id := until (int .Values.replicas) }}
{{- $pod := printf "%s-%d" $.Release.Name $id }}
---
{{- /* A pod's own address changes at every restart, and clients cache it: a JVM for 30 s. A Service's address stays. */}}
apiVersion: v1
kind: Service
metadata:
  {{- include "tidemark.metadata" (list $ "node" $pod) | nindent 2 }}
spec:
  publishNotReadyAddresses: true
  selector:
    statefulset.kubernetes.io/pod-name: {{ $pod }}
  ports:
    - {name: tcp-client, port: 9092}
    - {name: tcp-raft, port: 9093}
{{- with $.Values.external }}
{{- if .enabled }}
{{- $port := include "tidemark.externalPort" (list $ $id) }}
---
apiVersion: v1
kind: Service
metadata:
  {{- include "tidemark.metadata" (list $ "node" (print $pod "-external")) | nindent 2 }}
  annotations: {{ toJson .annotations | replace "{id}" (toString $id) }}
spec:
  type: {{ .type }}
  publishNotReadyAddresses: true
  {{- with .sourceRanges }}
  loadBalancerSourceRanges: {{ toJson . }}
  {{- end }}
  selector:
    statefulset.kubernetes.io/pod-name: {{ $pod }}
  ports:
    - name: tcp-external
      port: {{ $port }}
      targetPort: 9095
      {{- if eq .type "NodePort" }}
      nodePort: {{ $port }}
      {{- end }}
{{- end }}
{{- end }}
{{- end }}
