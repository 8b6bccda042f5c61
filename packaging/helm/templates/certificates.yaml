{{- if .Values.tls.certManager }}
{{- $release := .Release.Name -}}
apiVersion: cert-manager.io/v1
kind: Issuer
metadata:
  {{- include "tidemark.metadata" (list . "tls" (print $release "-self-signed")) | nindent 2 }}
spec:
  selfSigned: {}
{{- /* Whoever the node CA signs for can act as a node, so it serves this cluster's nodes only. */}}
{{- range $ca := list (print $release "-node-ca") (print $release "-client-ca") }}
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  {{- include "tidemark.metadata" (list $ "tls" $ca) | nindent 2 }}
spec:
  secretName: {{ $ca }}
  commonName: {{ $ca }}
  isCA: true
  duration: 87600h
  # With the same key, a renewed CA still verifies the certificates that it issued.
  privateKey: {algorithm: ECDSA, size: 256, rotationPolicy: Never}
  issuerRef: {name: {{ $release }}-self-signed}
---
apiVersion: cert-manager.io/v1
kind: Issuer
metadata:
  {{- include "tidemark.metadata" (list $ "tls" $ca) | nindent 2 }}
spec:
  ca: {secretName: {{ $ca }}}
{{- end }}
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  {{- include "tidemark.metadata" (list . "tls" (print $release "-admin")) | nindent 2 }}
spec:
  secretName: {{ $release }}-admin
  commonName: admin
  usages: [digital signature, client auth]
  privateKey: {algorithm: ECDSA, size: 256, encoding: PKCS8, rotationPolicy: Always}
  issuerRef: {name: {{ $release }}-client-ca}
{{- range $id := until (int .Values.replicas) }}
{{- $names := list }}
{{- $addresses := list }}
{{- range include "tidemark.certifiedHosts" (list $ $id) | splitList "," }}
  {{- if regexMatch "^[0-9.]+$" . }}
    {{- $addresses = append $addresses . }}
  {{- else }}
    {{- $names = append $names . }}
  {{- end }}
{{- end }}
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  {{- include "tidemark.metadata" (list $ "tls" (print $release "-node-" $id)) | nindent 2 }}
spec:
  secretName: {{ $release }}-node-{{ $id }}
  commonName: node-{{ $id }}
  uris: ["tidemark://node/{{ $id }}"]
  dnsNames: {{ toJson $names }}
  {{- with $addresses }}
  ipAddresses: {{ toJson . }}
  {{- end }}
  usages: [digital signature, server auth, client auth]
  privateKey: {algorithm: ECDSA, size: 256, encoding: PKCS8, rotationPolicy: Always}
  issuerRef: {name: {{ $release }}-node-ca}
{{- end }}
{{- end }}
