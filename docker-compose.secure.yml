# Adds mutual TLS and access control to docker-compose.yml. To create ./certificates, see docs/getting-started/compose.md.
#
#   docker compose -f docker-compose.yml -f docker-compose.secure.yml up --build
#
# Nodes read their private keys through the group CERTIFICATES_GROUP. The CA keys and client keys are in the same
# directory and must be readable only by their owner.
x-settings: &settings
  # A different name makes the nodes refuse the insecure cluster's data directories, in which access control is off.
  COUNTERFOIL_CLUSTER_NAME: ${CLUSTER_NAME:-compose-secure}
  COUNTERFOIL_CLUSTER_ADMINISTRATOR: admin
  COUNTERFOIL_TLS_NODE_CA_FILE: /certificates/node-ca.pem
  COUNTERFOIL_TLS_CLIENT_CA_FILE: /certificates/client-ca.pem
  COUNTERFOIL_TLS_ADMIT_TOKENS: "true"
  # For the health check, which authenticates with the node's own certificate.
  COUNTERFOIL_CA_FILE: /certificates/node-ca.pem

x-secure: &secure
  group_add: ["${CERTIFICATES_GROUP:?set it to the id of the group that can read the node keys}"]
  # Mount the directory instead of individual files, so that the nodes see renewed certificates.
  volumes: ["./certificates:/certificates:ro"]

services:
  node1:
    <<: *secure
    environment:
      <<: *settings
      COUNTERFOIL_TLS_CERTIFICATE_FILE: /certificates/node1.pem
      COUNTERFOIL_TLS_KEY_FILE: /certificates/node1-key.pem
      COUNTERFOIL_CERTIFICATE_FILE: /certificates/node1.pem
      COUNTERFOIL_KEY_FILE: /certificates/node1-key.pem
  node2:
    <<: *secure
    environment:
      <<: *settings
      COUNTERFOIL_TLS_CERTIFICATE_FILE: /certificates/node2.pem
      COUNTERFOIL_TLS_KEY_FILE: /certificates/node2-key.pem
      COUNTERFOIL_CERTIFICATE_FILE: /certificates/node2.pem
      COUNTERFOIL_KEY_FILE: /certificates/node2-key.pem
  node3:
    <<: *secure
    environment:
      <<: *settings
      COUNTERFOIL_TLS_CERTIFICATE_FILE: /certificates/node3.pem
      COUNTERFOIL_TLS_KEY_FILE: /certificates/node3-key.pem
      COUNTERFOIL_CERTIFICATE_FILE: /certificates/node3.pem
      COUNTERFOIL_KEY_FILE: /certificates/node3-key.pem
