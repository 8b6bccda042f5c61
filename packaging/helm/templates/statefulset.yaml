{{- $labels := include "tidemark.labels" (list . "node") | fromYaml }}
{{- $readsNode := eq (toString .Values.rackFrom) "node" }}
{{- $configPrefix := include "tidemark.configPrefix" . }}
{{- $voters := list }}
{{- range $id := until (int .Values.voters) }}
  {{- $voters = append $voters (printf "%s-%d" $.Release.Name $id) }}
{{- end }}
{{- $file := "/etc/tidemark/config/$(POD_NAME).properties" -}}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  {{- include "tidemark.metadata" (list . "node" .Release.Name) | nindent 2 }}
spec:
  serviceName: {{ .Release.Name }}{{ if .Values.headlessService }}-pods{{ end }}
  replicas: {{ .Values.replicas }}
  # The first start needs all voters.
  podManagementPolicy: Parallel
  selector:
    matchLabels: {{ toJson $labels }}
  volumeClaimTemplates:
    - metadata:
        name: data
        # Kubernetes refuses to change these, also where Helm cannot look them up.
        annotations:
          tidemark/clusterId: {{ include "tidemark.clusterId" . | quote }}
          tidemark/voters: {{ .Values.voters | quote }}
      spec:
        accessModes: [ReadWriteOnce]
        {{- with .Values.storage.className }}
        storageClassName: {{ quote . }}
        {{- end }}
        resources:
          requests: {storage: {{ .Values.storage.size }}}
  template:
    metadata:
      labels: {{ toJson $labels }}
      annotations: {{ toJson .Values.podAnnotations }}
    spec:
      {{- include "tidemark.pod" . | nindent 6 }}
      automountServiceAccountToken: {{ $readsNode }}
      terminationGracePeriodSeconds: {{ add .Values.safeStopSeconds 60 }}
      {{- with .Values.priorityClassName }}
      priorityClassName: {{ quote . }}
      {{- end }}
      # A pod may have only one preferred constraint per key. It spreads the voters, and the anti-affinity spreads all pods.
      topologySpreadConstraints:
        - topologyKey: topology.kubernetes.io/zone
          maxSkew: 1
          whenUnsatisfiable: {{ if .Values.requireVoterSpread }}DoNotSchedule{{ else }}ScheduleAnyway{{ end }}
          nodeTaintsPolicy: Honor
          labelSelector:
            matchExpressions:
              - {key: statefulset.kubernetes.io/pod-name, operator: In, values: {{ toJson $voters }}}
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: topology.kubernetes.io/zone
                labelSelector:
                  matchLabels: {{ toJson $labels }}
          {{- if .Values.onePodPerHost }}
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels: {{ toJson $labels }}
          {{- end }}
      {{- if or $readsNode (.Values.tier).serviceAccountAnnotations }}
      serviceAccountName: {{ .Release.Name }}
      {{- end }}
      {{- if $readsNode }}
      initContainers:
        - name: rack
          {{- include "tidemark.container" . | nindent 10 }}
          command: [bash, -c, {{ .Files.Get "files/add-rack.sh" | toJson | replace "$" "$$" }}, add-rack.sh]
          args: [{{ quote $file }}, /tmp/node.properties]
          resources: {{ toJson .Values.resources }}
          env:
            - {name: POD_NAME, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
            - {name: NODE_NAME, valueFrom: {fieldRef: {fieldPath: spec.nodeName}}}
          volumeMounts:
            - {name: tmp, mountPath: /tmp}
            - {name: config, mountPath: /etc/tidemark/config, readOnly: true}
      {{- end }}
      containers:
        - name: tidemark
          {{- include "tidemark.container" . | nindent 10 }}
          args: [server, --config, {{ ternary "/tmp/node.properties" $file $readsNode | quote }}]
          resources: {{ toJson .Values.resources }}
          env:
            - {name: POD_NAME, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
            {{- if eq (default "pod" .Values.rackFrom) "pod" }}
            - name: TIDEMARK_BROKER_RACK
              valueFrom: {fieldRef: {fieldPath: "metadata.labels['topology.kubernetes.io/zone']"}}
            {{- end }}
            {{- if not (include "tidemark.tls" .) }}
            # A variable, because an older image would refuse the key in a file.
            - {name: TIDEMARK_INSECURE, value: "true"}
            {{- end }}
            {{- with .Values.jvmOptions }}
            - {name: TIDEMARK_JVM_OPTIONS, value: {{ quote . }}}
            {{- end }}
          {{- with (.Values.tier).envSecret }}
          envFrom:
            - secretRef: {name: {{ quote . }}}
          {{- end }}
          ports:
            - {name: client, containerPort: 9092}
            - {name: raft, containerPort: 9093}
            - {name: http, containerPort: 9094}
          startupProbe:
            grpc: {port: 9092}
            periodSeconds: 2
            timeoutSeconds: 5
            failureThreshold: 300
          livenessProbe:
            grpc: {port: 9092}
            periodSeconds: 10
            timeoutSeconds: 10
            failureThreshold: 6
          readinessProbe:
            httpGet: {path: /joined, port: http}
            periodSeconds: 3
            timeoutSeconds: 5
          volumeMounts:
            - {name: data, mountPath: /var/lib/tidemark}
            - {name: tmp, mountPath: /tmp}
            - {name: config, mountPath: /etc/tidemark/config, readOnly: true}
            {{- if include "tidemark.tls" . }}
            - {name: tls, mountPath: /etc/tidemark/tls, readOnly: true}
            {{- end }}
            {{- range .Values.extraVolumeMounts }}
            - {{ toJson . }}
            {{- end }}
      volumes:
        - {name: tmp, emptyDir: {}}
        # Each pod has a ConfigMap of its own, so that a refused scale-down takes no file away.
        - name: config
          projected:
            sources:
              {{- range $id := until (int .Values.maxReplicas) }}
              - configMap: {name: {{ $configPrefix }}-{{ $id }}, optional: {{ ge $id (int $.Values.voters) }}}
              {{- end }}
        {{- range .Values.extraVolumes }}
        - {{ toJson . }}
        {{- end }}
        {{- if include "tidemark.tls" . }}
        # All pods share one template, so each mounts the Secrets of every possible node.
        - name: tls
          projected:
            sources:
              - secret:
                  name: {{ .Release.Name }}-admin
                  items: [{key: ca.crt, path: client-ca.crt}]
              {{- if and .Values.external.enabled .Values.external.tlsSecret }}
              - secret:
                  name: {{ quote .Values.external.tlsSecret }}
                  items: [{key: tls.crt, path: external.crt}, {key: tls.key, path: external.key}]
              {{- end }}
              {{- range $id := until (int .Values.maxReplicas) }}
              - secret:
                  name: {{ $.Release.Name }}-node-{{ $id }}
                  optional: {{ ge $id (int $.Values.voters) }}
                  items:
                    - {key: tls.crt, path: node-{{ $id }}.crt}
                    - {key: tls.key, path: node-{{ $id }}.key}
                    - {key: ca.crt, path: node-{{ $id }}-ca.crt}
              {{- end }}
        {{- end }}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  {{- include "tidemark.metadata" (list . "node" .Release.Name) | nindent 2 }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {{ toJson $labels }}
