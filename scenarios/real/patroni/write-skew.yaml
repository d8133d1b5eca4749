# yaml-language-server: $schema=../../schema.json
# PostgreSQL's repeatable read is snapshot isolation, which permits write skew (G2-item). Its
# serializable level does not (https://www.postgresql.org/docs/15/transaction-iso.html):
#   rejoin run write-skew.yaml --set cluster.system.settings.isolation=serializable --no-expect
format: 1
extends: cluster.yaml
cluster:
  clients: 4
  system: { settings: { isolation: repeatable-read } }
timeline:
  - { label: load, workload: { model: { list-append: { consistency-models: serializable } }, operations: 300, clients: 4 } }
expect: { violates: [transactions-are-isolated] }
