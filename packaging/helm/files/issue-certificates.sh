#!/usr/bin/env bash
# SPDX-License-Identifier: Apache-2.0
# Issues a release's certificates and stores them in Secrets: issue-certificates.sh RELEASE HOSTS_OF_NODE_0 HOSTS_OF_NODE_1 ...
# MOUNTS has the Secret of the CAs in ca, unless this is the first run, and the administrator's certificate in client.
set -euo pipefail

release=$1
shift
account=${ACCOUNT:-/var/run/secrets/kubernetes.io/serviceaccount}
server=$KUBERNETES_SERVICE_HOST
[[ $server != *:* ]] || server=[$server]

# store NAME IMMUTABLE KEY=FILE... creates or replaces a Secret. The image has no HTTP client but openssl.
store() {
    local name=$release-$1 immutable=$2 entry data='' body response
    for entry in "${@:3}"; do
        data+=",\"${entry%=*}\":\"$(base64 -w 0 "${entry#*=}")\""
    done
    body="{\"apiVersion\":\"v1\",\"kind\":\"Secret\",\"metadata\":{\"name\":\"$name\"},\"immutable\":$immutable,\"data\":{${data#,}}}"
    # openssl's status depends on how the server closes the connection, so the response decides.
    response=$(
        {
            printf '%s\r\n' "PATCH /api/v1/namespaces/$(cat "$account/namespace")/secrets/$name?fieldManager=tidemark HTTP/1.0" \
                'Host: kubernetes.default.svc' "Authorization: Bearer $(cat "$account/token")" \
                'Content-Type: application/apply-patch+yaml' "Content-Length: ${#body}" ''
            printf '%s' "$body"
        } | timeout 30 openssl s_client -quiet -verify_quiet -verify_return_error -CAfile "$account/ca.crt" \
            -verify_hostname kubernetes.default.svc -connect "$server:$KUBERNETES_SERVICE_PORT"
    ) || true
    # The rest of the response can contain keys.
    if [[ $response != HTTP/1.?' 20'[01]' '* ]]; then
        echo "cannot store the Secret $name (${response%%$'\r'*}); let this Job reach the Kubernetes API," \
            "or set tls.enabled=true and provide the certificates as docs/operations/kubernetes.md describes" >&2
        exit 1
    fi
}

certs=$(mktemp -d)
trap 'rm -rf "$certs"' EXIT
cd "$certs"
if [ -f "$MOUNTS/ca/node-ca.key" ]; then
    cp "$MOUNTS"/ca/{node,client}-ca.{crt,key} .
elif [ -f "$MOUNTS/client/admin.crt" ] || [ -f "$MOUNTS/client/node-ca.crt" ]; then
    echo "keeping the certificates of $release, which this chart did not issue"
    exit 0
else
    tidemark cert init --dir . > /dev/null
    # Kubernetes refuses to change it, so no later run can replace the CAs.
    store ca true node-ca.crt=node-ca.crt node-ca.key=node-ca.key client-ca.crt=client-ca.crt client-ca.key=client-ca.key
fi

# Only an upgrade renews them, so they last as long as the CAs.
tidemark cert user admin --days 3650 --dir . > /dev/null
store admin false tls.crt=user-admin.pem tls.key=user-admin.pem ca.crt=client-ca.crt
id=0
for hosts in "$@"; do
    tidemark cert node $id --host "$hosts" --days 3650 --dir . > /dev/null
    store node-$id false tls.crt=node-$id.pem tls.key=node-$id.pem ca.crt=node-ca.crt
    id=$((id + 1))
done
