# An overlay for compose.yaml that accepts connectors on port 7443 (docs/administration/connectors.md). The CONNECTORS
# directory must contain tls.crt, tls.key and ca.crt, readable by user 10001:
#   CONNECTORS=/etc/signalbox/connectors docker compose -f deploy/compose.yaml -f deploy/compose.connectors.yaml up
# One listening node is enough, because every node can reach every connector through it.
services:
  node1:
    environment:
      SIGNALBOX_HTTP_CONNECTORS_ENABLED: "true"
      SIGNALBOX_HTTP_CONNECTORS_CERTIFICATE: /connectors/tls.crt
      SIGNALBOX_HTTP_CONNECTORS_KEY: /connectors/tls.key
      SIGNALBOX_HTTP_CONNECTORS_AUTHORITIES: /connectors/ca.crt
    ports: ["7443:7443"]
    volumes: ["${CONNECTORS:?name the folder with the certificates}:/connectors:ro"]
