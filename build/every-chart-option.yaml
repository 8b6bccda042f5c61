# Turns on every template of the chart, for helm lint.
image: tidemark
rackFrom: node
requireVoterSpread: true
headlessService: true
extraVolumes: [{name: sources, secret: {secretName: sources}}]
extraVolumeMounts: [{name: sources, mountPath: /etc/tidemark/sources}]
toolPodAnnotations: {sidecar.istio.io/inject: "false"}
tls: {enabled: true, certManager: true}
external: {enabled: true, host: "kafka-{id}.example.com", tlsSecret: public, sourceRanges: [192.0.2.0/24]}
tier: {url: "s3://logs/tier", envSecret: tier, serviceAccountAnnotations: {example.com/role: tier}}
monitoring: {podMonitor: true, kafkaCompatible: true, rules: "groups: [{name: none}]", labels: {release: prometheus}}
backup:
  enabled: true
  repository: /backup/main
  claim: backup
  passphraseSecret: passphrase
  envSecret: backup
  serviceAccount: backup
  drill: {enabled: true}
  prune: {enabled: true, keep: 30d}
console: {enabled: true, arguments: [--schema-registry, "http://registry:8081"], registrySecret: registry}
