# Known failures for `ktck run --baseline`. Edit "reason" and "issue"; `ktck baseline update` writes the rest.
schemaVersion: 1
failures:
  - requirement: PRD-002
    diagnosis: equals
    reason: not examined yet
    cases:
      - produce/invalid-acks[version=10]
      - produce/invalid-acks[version=11]
      - produce/invalid-acks[version=12]
      - produce/invalid-acks[version=13]
      - produce/invalid-acks[version=3]
      - produce/invalid-acks[version=4]
      - produce/invalid-acks[version=5]
      - produce/invalid-acks[version=6]
      - produce/invalid-acks[version=7]
      - produce/invalid-acks[version=8]
      - produce/invalid-acks[version=9]
  - requirement: PRD-002
    diagnosis: is-error 0 NONE
    reason: not examined yet
    cases:
      - produce/invalid-acks[version=10]
      - produce/invalid-acks[version=11]
      - produce/invalid-acks[version=12]
      - produce/invalid-acks[version=13]
      - produce/invalid-acks[version=3]
      - produce/invalid-acks[version=4]
      - produce/invalid-acks[version=5]
      - produce/invalid-acks[version=6]
      - produce/invalid-acks[version=7]
      - produce/invalid-acks[version=8]
      - produce/invalid-acks[version=9]
