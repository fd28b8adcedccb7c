openapi: 3.1.0
info:
  title: Consort
  version: "1"
  summary: Groups of processes that behave as one, by HTTP and JSON
  description: >
    What a node offers of the groups that it is in. docs/http.md is the manual, with an example of each call. Whatever is not answered as described is answered with a
    problem (RFC 9457).
  license:
    name: Apache-2.0
    identifier: Apache-2.0
servers:
  - url: http://127.0.0.1:7880
security:
  - {}
  - token: []
paths:
  /v1/groups:
    get:
      operationId: listGroups
      summary: The groups of this node
      responses:
        "200":
          description: All, by name
          content:
            application/json:
              schema:
                type: object
                required: [groups]
                additionalProperties: false
                properties:
                  groups:
                    type: array
                    items: { $ref: "#/components/schemas/Group" }
        default: { $ref: "#/components/responses/Problem" }
  /v1/groups/{group}:
    parameters:
      - $ref: "#/components/parameters/group"
    get:
      operationId: getGroup
      summary: One group
      responses:
        "200":
          description: As it is at this node now
          content:
            application/json:
              schema: { $ref: "#/components/schemas/Group" }
        default: { $ref: "#/components/responses/Problem" }
  /v1/groups/{group}/view:
    parameters:
      - $ref: "#/components/parameters/group"
    get:
      operationId: getView
      summary: The agreed membership
      responses:
        "200":
          description: The view last installed at this node
          content:
            application/json:
              schema: { $ref: "#/components/schemas/View" }
        default: { $ref: "#/components/responses/Problem" }
  /v1/groups/{group}/members:
    parameters:
      - $ref: "#/components/parameters/group"
    get:
      operationId: listMembers
      summary: The members of the view, with their addresses and properties
      responses:
        "200":
          description: The oldest first
          content:
            application/json:
              schema:
                type: object
                required: [members]
                additionalProperties: false
                properties:
                  members:
                    type: array
                    items: { $ref: "#/components/schemas/Member" }
        default: { $ref: "#/components/responses/Problem" }
  /v1/groups/{group}/stack:
    parameters:
      - $ref: "#/components/parameters/group"
    get:
      operationId: getStack
      summary: What the group runs on
      responses:
        "200":
          description: Protocol, transport and security of the epoch that this node is in
          content:
            application/json:
              schema: { $ref: "#/components/schemas/Stack" }
        default: { $ref: "#/components/responses/Problem" }
    put:
      operationId: changeStack
      summary: Have the group go on with another stack, while it runs
      requestBody:
        required: true
        content:
          application/json:
            schema: { $ref: "#/components/schemas/StackProposal" }
      responses:
        "200":
          description: All members run on it
          content:
            application/json:
              schema:
                type: object
                required: [outcome, epoch, lastIndex]
                additionalProperties: false
                properties:
                  outcome: { const: changed }
                  epoch: { type: integer, description: "The epoch that it began" }
                  lastIndex: { type: integer, description: "The last entry of the log before it" }
        default: { $ref: "#/components/responses/Problem" }
  /v1/groups/{group}/messages:
    parameters:
      - $ref: "#/components/parameters/group"
    post:
      operationId: submitMessage
      summary: Submit a message to all who listen
      description: The body is the message, whatever its content type.
      parameters:
        - name: id
          in: query
          description: >
            A name for this submission, chosen by the client. However often it is submitted by this name, and at whichever members, it is delivered once, and all are answered with its receipt. The group remembers the last 131,072 at least.
          schema: { type: string, pattern: "^[A-Za-z0-9._-]{1,64}$" }
      requestBody:
        required: true
        content:
          "*/*": {}
      responses:
        "200":
          description: It is in the log, at every member
          content:
            application/json:
              schema:
                type: object
                required: [outcome, receipt]
                additionalProperties: false
                properties:
                  outcome: { const: acked }
                  receipt: { $ref: "#/components/schemas/Receipt" }
        default: { $ref: "#/components/responses/Problem" }
  /v1/groups/{group}/events:
    parameters:
      - $ref: "#/components/parameters/group"
    get:
      operationId: streamEvents
      summary: What happens in the group, as it happens
      description: >
        A line of JSON for each event; or Server-Sent Events, whose data is the same, for a client that accepts text/event-stream. The id of such an event is its receipt and its line,
        as `after` takes it. Where events are missing, the stream has the event `compacted`.
      parameters:
        - name: after
          in: query
          description: >
            The receipt of the last event that was seen, as EPOCH:INDEX: the stream goes on behind it. A browser sends it by itself, as Last-Event-ID.
            With the line of the last view, as EPOCH:INDEX:LINE, the node can always tell if the group was founded again.
          schema: { type: string, pattern: "^[0-9]+:[0-9]+(:[0-9a-f]{1,16})?$" }
      responses:
        "200":
          description: Events without end
          content:
            application/x-ndjson:
              schema: { $ref: "#/components/schemas/Event" }
            text/event-stream:
              schema: { $ref: "#/components/schemas/Event" }
        default: { $ref: "#/components/responses/Problem" }
  /v1/groups/{group}/memory:
    parameters:
      - $ref: "#/components/parameters/group"
    get:
      operationId: listRegions
      summary: The regions of the shared memory
      responses:
        "200":
          description: By name, as they are at this node
          content:
            application/json:
              schema:
                type: object
                required: [regions]
                additionalProperties: false
                properties:
                  regions:
                    type: array
                    items:
                      type: object
                      required: [name, index, sizeBytes, takenBytes]
                      additionalProperties: false
                      properties:
                        name: { type: string }
                        index: { type: integer }
                        sizeBytes: { type: integer }
                        takenBytes: { type: integer }
        default: { $ref: "#/components/responses/Problem" }
  /v1/groups/{group}/memory/{region}:
    parameters:
      - $ref: "#/components/parameters/group"
      - $ref: "#/components/parameters/region"
    put:
      operationId: createRegion
      summary: Make a region of zeros; one of this size that is there already is as good
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [sizeBytes]
              additionalProperties: false
              properties:
                sizeBytes: { type: integer, minimum: 1 }
      responses:
        "200": { $ref: "#/components/responses/Acked" }
        default: { $ref: "#/components/responses/Problem" }
    get:
      operationId: readMemory
      summary: Read a number, or bytes
      parameters:
        - { name: offset, in: query, required: true, schema: { type: integer, minimum: 0 } }
        - { name: type, in: query, description: Of a number, schema: { $ref: "#/components/schemas/NumberType" } }
        - { name: length, in: query, description: "Of bytes: they are read instead of a number", schema: { type: integer, minimum: 0 } }
        - $ref: "#/components/parameters/read"
      responses:
        "200":
          description: A value, or the bytes as text or base64
          content:
            application/json:
              schema:
                type: object
                required: [receipt]
                additionalProperties: false
                properties:
                  receipt: { $ref: "#/components/schemas/Receipt", description: The place up to which the read saw the log }
                  value: { $ref: "#/components/schemas/Number" }
                  text: { type: string }
                  base64: { type: string }
        default: { $ref: "#/components/responses/Problem" }
  /v1/groups/{group}/memory/{region}/put:
    parameters:
      - $ref: "#/components/parameters/group"
      - $ref: "#/components/parameters/region"
    post:
      operationId: writeMemory
      summary: Write a number, or bytes
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [offset]
              additionalProperties: false
              properties:
                offset: { type: integer, minimum: 0 }
                type: { $ref: "#/components/schemas/NumberType" }
                value: { $ref: "#/components/schemas/Number" }
                text: { type: string, description: "Instead of a value: its bytes in UTF-8" }
                base64: { type: string, description: Instead of a value }
      responses:
        "200": { $ref: "#/components/responses/Acked" }
        default: { $ref: "#/components/responses/Problem" }
  /v1/groups/{group}/memory/{region}/cas:
    parameters:
      - $ref: "#/components/parameters/group"
      - $ref: "#/components/parameters/region"
    post:
      operationId: compareAndSet
      summary: Write a number if the expected one is there
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [offset, expected, value]
              additionalProperties: false
              properties:
                offset: { type: integer, minimum: 0 }
                type: { $ref: "#/components/schemas/NumberType" }
                expected: { $ref: "#/components/schemas/Number" }
                value: { $ref: "#/components/schemas/Number" }
      responses:
        "200":
          description: Whether it was written, and what was there
          content:
            application/json:
              schema:
                type: object
                required: [outcome, receipt, swapped, before]
                additionalProperties: false
                properties:
                  outcome: { const: acked }
                  receipt: { $ref: "#/components/schemas/Receipt" }
                  swapped: { type: boolean }
                  before: { $ref: "#/components/schemas/Number" }
        default: { $ref: "#/components/responses/Problem" }
  /v1/groups/{group}/memory/{region}/add:
    parameters:
      - $ref: "#/components/parameters/group"
      - $ref: "#/components/parameters/region"
    post:
      operationId: addToMemory
      summary: Add to a number
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [offset, value]
              additionalProperties: false
              properties:
                offset: { type: integer, minimum: 0 }
                type: { $ref: "#/components/schemas/NumberType" }
                value: { $ref: "#/components/schemas/Number" }
      responses:
        "200":
          description: What was there before
          content:
            application/json:
              schema:
                type: object
                required: [outcome, receipt, before]
                additionalProperties: false
                properties:
                  outcome: { const: acked }
                  receipt: { $ref: "#/components/schemas/Receipt" }
                  before: { $ref: "#/components/schemas/Number" }
        default: { $ref: "#/components/responses/Problem" }
  /v1/groups/{group}/tables:
    parameters:
      - $ref: "#/components/parameters/group"
    get:
      operationId: listTables
      summary: The tables of the database
      responses:
        "200":
          description: By name, as they are at this node
          content:
            application/json:
              schema:
                type: object
                required: [tables]
                additionalProperties: false
                properties:
                  tables:
                    type: array
                    items:
                      type: object
                      required: [name, revision, rows, bytes, quotaBytes]
                      additionalProperties: false
                      properties:
                        name: { type: string }
                        revision: { type: integer }
                        rows: { type: integer }
                        bytes: { type: integer }
                        quotaBytes: { type: integer }
        default: { $ref: "#/components/responses/Problem" }
  /v1/groups/{group}/tables/{table}:
    parameters:
      - $ref: "#/components/parameters/group"
      - $ref: "#/components/parameters/table"
    put:
      operationId: createTable
      summary: Make a table
      requestBody:
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              properties:
                quotaBytes: { type: integer, minimum: 1, description: "1 GiB, if it is not there" }
      responses:
        "200": { $ref: "#/components/responses/Written" }
        default: { $ref: "#/components/responses/Problem" }
  /v1/groups/{group}/tables/{table}/rows:
    parameters:
      - $ref: "#/components/parameters/group"
      - $ref: "#/components/parameters/table"
    get:
      operationId: scanRows
      summary: Rows in the order of their keys
      parameters:
        - { name: prefix, in: query, description: With which keys begin, schema: { type: string } }
        - { name: from, in: query, description: The first key, schema: { type: string } }
        - { name: to, in: query, description: The first key behind, schema: { type: string } }
        - { name: limit, in: query, description: "How many at most; 100, if it is not there", schema: { type: integer, minimum: 1, maximum: 1000 } }
        - $ref: "#/components/parameters/read"
      responses:
        "200":
          description: All as they were at one revision
          content:
            application/json:
              schema:
                type: object
                required: [revision, rows, complete]
                additionalProperties: false
                properties:
                  revision: { type: integer }
                  rows:
                    type: array
                    items: { $ref: "#/components/schemas/Row" }
                  complete: { type: boolean, description: "False if there may be more: go on from the last key, with a byte %00 behind it" }
        default: { $ref: "#/components/responses/Problem" }
  /v1/groups/{group}/tables/{table}/row:
    parameters:
      - $ref: "#/components/parameters/group"
      - $ref: "#/components/parameters/table"
      - $ref: "#/components/parameters/key"
    get:
      operationId: getRow
      summary: One row
      parameters:
        - $ref: "#/components/parameters/read"
      responses:
        "200":
          description: The row
          content:
            application/json:
              schema: { $ref: "#/components/schemas/Row" }
        default: { $ref: "#/components/responses/Problem" }
    put:
      operationId: putRow
      summary: Write a row
      description: The body is the value, whatever its content type.
      parameters:
        - name: revision
          in: query
          description: "Write it only if the row has this revision; 0: only if it is not there"
          schema: { type: integer, minimum: 0 }
      requestBody:
        required: true
        content:
          "*/*": {}
      responses:
        "200": { $ref: "#/components/responses/Written" }
        default: { $ref: "#/components/responses/Problem" }
    delete:
      operationId: deleteRow
      summary: "Delete a row, if it is there"
      responses:
        "200": { $ref: "#/components/responses/Written" }
        default: { $ref: "#/components/responses/Problem" }
  /v1/groups/{group}/transactions:
    parameters:
      - $ref: "#/components/parameters/group"
    post:
      operationId: transact
      summary: "Do several steps as one, or none of them"
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [steps]
              additionalProperties: false
              properties:
                steps:
                  type: array
                  minItems: 1
                  items: { $ref: "#/components/schemas/Step" }
                lock: { type: integer, description: A lock under which it writes }
                token: { $ref: "#/components/schemas/Token", description: The lock's }
                unlock: { type: boolean, description: Whether the lock is released with it }
      responses:
        "200":
          description: Done
          content:
            application/json:
              schema:
                type: object
                required: [outcome, receipt, revision, rows]
                additionalProperties: false
                properties:
                  outcome: { const: acked }
                  receipt: { $ref: "#/components/schemas/Receipt" }
                  revision: { type: integer }
                  rows:
                    type: array
                    description: "One for each step get and add, in their order; an empty object for a row that is not there"
                    items:
                      anyOf:
                        - $ref: "#/components/schemas/Row"
                        - { type: object, maxProperties: 0 }
        default: { $ref: "#/components/responses/Problem" }
  /v1/groups/{group}/locks:
    parameters:
      - $ref: "#/components/parameters/group"
    get:
      operationId: listLocks
      summary: Who holds locks, and who waits for them
      responses:
        "200":
          description: The oldest request first
          content:
            application/json:
              schema:
                type: object
                required: [locks]
                additionalProperties: false
                properties:
                  locks:
                    type: array
                    items:
                      type: object
                      required: [lock, member, held, scopes, waitsFor]
                      additionalProperties: false
                      properties:
                        lock: { type: integer }
                        member: { type: string }
                        held: { type: boolean }
                        token: { $ref: "#/components/schemas/Token" }
                        scopes: { type: array, items: { type: string } }
                        waitsFor: { type: array, items: { type: integer } }
        default: { $ref: "#/components/responses/Problem" }
    post:
      operationId: lock
      summary: "Acquire locks, all of them at once"
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [scopes]
              additionalProperties: false
              properties:
                scopes:
                  type: array
                  minItems: 1
                  items:
                    type: object
                    required: [table]
                    description: "A key, the keys with a prefix, or the whole table"
                    additionalProperties: false
                    properties:
                      table: { type: string }
                      key: { type: string }
                      keyBase64: { type: string }
                      prefix: { type: string }
                      shared: { type: boolean, description: Whether others may lock it too }
                leaseMillis: { type: integer, minimum: 1, description: "How long it is held unless renewed; 30 s, if it is not there" }
                waitMillis: { type: integer, minimum: 0, description: "How long to wait for it; as long as a request may take, if it is not there" }
      responses:
        "200":
          description: They are held
          content:
            application/json:
              schema:
                type: object
                required: [outcome, receipt, lock, token]
                additionalProperties: false
                properties:
                  outcome: { const: acked }
                  receipt: { $ref: "#/components/schemas/Receipt" }
                  lock: { type: integer, description: Names it }
                  token: { $ref: "#/components/schemas/Token" }
        default: { $ref: "#/components/responses/Problem" }
  /v1/groups/{group}/locks/{lock}:
    parameters:
      - $ref: "#/components/parameters/group"
      - { name: lock, in: path, required: true, schema: { type: integer } }
      - { name: token, in: query, required: true, description: The lock's, schema: { $ref: "#/components/schemas/Token" } }
    put:
      operationId: renewLock
      summary: Hold a lock for another while
      requestBody:
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              properties:
                leaseMillis: { type: integer, minimum: 1 }
      responses:
        "200": { $ref: "#/components/responses/Acked" }
        default: { $ref: "#/components/responses/Problem" }
    delete:
      operationId: unlock
      summary: Release a lock
      responses:
        "200": { $ref: "#/components/responses/Acked" }
        default: { $ref: "#/components/responses/Problem" }
  /v1/groups/{group}/changes:
    parameters:
      - $ref: "#/components/parameters/group"
    get:
      operationId: listChanges
      summary: The history of changes
      parameters:
        - { name: last, in: query, description: "How many records at most; 100, if it is not there", schema: { type: integer, minimum: 0 } }
      responses:
        "200":
          description: "Its head, and the youngest records, oldest first"
          content:
            application/json:
              schema:
                type: object
                required: [count, hash, records]
                additionalProperties: false
                properties:
                  count: { type: integer }
                  hash: { $ref: "#/components/schemas/Hex" }
                  records:
                    type: array
                    items:
                      type: object
                      required: [number, receipt, decidedAt, type, origin, decision, hash]
                      additionalProperties: false
                      properties:
                        number: { type: integer }
                        receipt: { $ref: "#/components/schemas/Receipt" }
                        decidedAt: { type: integer }
                        type: { type: string }
                        origin: { type: string }
                        decision: { $ref: "#/components/schemas/Decision" }
                        hash: { $ref: "#/components/schemas/Hex" }
        default: { $ref: "#/components/responses/Problem" }
    post:
      operationId: submitChange
      summary: "Have members execute a change, which all then commit or roll back"
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [type]
              additionalProperties: false
              properties:
                type: { type: string, description: A type that has a handler at this node }
                text: { type: string, description: "Its argument, in UTF-8" }
                base64: { type: string, description: "Or so" }
                members: { type: array, items: { type: string }, description: "Who executes it; all, if neither this nor where is there" }
                where: { type: string, description: "A condition on their properties: role=worker and not zone=eu" }
                rule: { type: string, description: "all, majority, any, a number, or the name of a registered rule" }
                limitMillis: { type: integer, minimum: 1 }
                ejectDissenters: { type: boolean }
      responses:
        "200":
          description: Decided
          content:
            application/json:
              schema:
                type: object
                required: [outcome, receipt, decision, decidedAt, results]
                additionalProperties: false
                properties:
                  outcome: { const: acked }
                  receipt: { $ref: "#/components/schemas/Receipt" }
                  decision: { $ref: "#/components/schemas/Decision" }
                  decidedAt: { type: integer }
                  results:
                    type: array
                    items:
                      type: object
                      required: [member, kind, reason]
                      additionalProperties: false
                      properties:
                        member: { type: string }
                        kind: { enum: [SUCCEEDED, FAILED, DIVERGED, LOST, NO_ANSWER] }
                        text: { type: string }
                        base64: { type: string }
                        reason: { type: string }
        default: { $ref: "#/components/responses/Problem" }
  /v1/groups/{group}/agreements:
    parameters:
      - $ref: "#/components/parameters/group"
    get:
      operationId: listAgreements
      summary: "What members agree on outside the log, as this node sees it"
      responses:
        "200":
          description: "All, by name"
          content:
            application/json:
              schema:
                type: object
                required: [agreements]
                additionalProperties: false
                properties:
                  agreements:
                    type: array
                    items: { $ref: "#/components/schemas/Agreement" }
        default: { $ref: "#/components/responses/Problem" }
  /v1/groups/{group}/agreements/{agreement}:
    parameters:
      - $ref: "#/components/parameters/group"
      - $ref: "#/components/parameters/agreement"
    get:
      operationId: getAgreement
      summary: "How an agreement stands, as this node sees it now"
      responses:
        "200":
          description: "What members hold, how far apart they are, and whether they have settled"
          content:
            application/json:
              schema: { $ref: "#/components/schemas/Agreement" }
        default: { $ref: "#/components/responses/Problem" }
    put:
      operationId: openAgreement
      summary: Open an agreement; one of the same kind that is there is as good
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [kind]
              additionalProperties: false
              properties:
                kind: { $ref: "#/components/schemas/AgreementKind" }
                epsilon: { type: number, exclusiveMinimum: 0, default: 0.001, description: "Of numbers: how far apart members may be in the end" }
                contraction: { type: string, description: "Of kind own: the name of a function that bundles at the nodes have registered" }
      responses:
        "200": { $ref: "#/components/responses/Acked" }
        default: { $ref: "#/components/responses/Problem" }
    delete:
      operationId: dropAgreement
      summary: Drop an agreement with all that was proposed and frozen
      responses:
        "200": { $ref: "#/components/responses/Acked" }
        default: { $ref: "#/components/responses/Problem" }
  /v1/groups/{group}/agreements/{agreement}/propose:
    parameters:
      - $ref: "#/components/parameters/group"
      - $ref: "#/components/parameters/agreement"
    post:
      operationId: propose
      summary: "Propose a value in the name of this node: its last one counts, of a join all of them"
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [value]
              additionalProperties: false
              properties:
                value: { $ref: "#/components/schemas/AgreementValue" }
      responses:
        "200":
          description: "The agreement as this node sees it now; others hear of the proposal soon"
          content:
            application/json:
              schema: { $ref: "#/components/schemas/Agreement" }
        default: { $ref: "#/components/responses/Problem" }
  /v1/groups/{group}/agreements/{agreement}/freeze:
    parameters:
      - $ref: "#/components/parameters/group"
      - $ref: "#/components/parameters/agreement"
    post:
      operationId: freeze
      summary: "Commit the group to the value, as soon as members have settled"
      requestBody:
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              properties:
                waitMillis: { type: integer, minimum: 0, description: "How long to wait for them; three quarters of what a request may take, if it is not there" }
      responses:
        "200":
          description: "It is in the log, with all that this node proposed before"
          content:
            application/json:
              schema:
                type: object
                required: [outcome, receipt, value]
                additionalProperties: false
                properties:
                  outcome: { const: acked }
                  receipt: { $ref: "#/components/schemas/Receipt" }
                  value: { $ref: "#/components/schemas/AgreementValue" }
        default: { $ref: "#/components/responses/Problem" }
  /v1/groups/{group}/jobs:
    parameters:
      - $ref: "#/components/parameters/group"
    get:
      operationId: listJobs
      summary: "Jobs in the order of their submission, with all that anybody was told before"
      parameters:
        - { name: finished, in: query, description: "Those that have finished, instead of those that have not", schema: { type: boolean, default: false } }
        - { name: limit, in: query, description: "How many at most; 100, if it is not there: the last that finished, or the first that have not", schema: { type: integer, minimum: 1, maximum: 1000 } }
      responses:
        "200":
          description: They
          content:
            application/json:
              schema:
                type: object
                required: [count, jobs]
                additionalProperties: false
                properties:
                  count: { type: integer, description: How many there are in all }
                  jobs:
                    type: array
                    items: { $ref: "#/components/schemas/Job" }
        default: { $ref: "#/components/responses/Problem" }
    post:
      operationId: submitJob
      summary: "Have a member run a command. Asked again with the same id and content, it is the same job"
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              oneOf:
                - required: [command]
                - required: [shell]
              properties:
                id: { type: string, pattern: "^[A-Za-z0-9._-]{1,64}$", description: "Chosen by the client; drawn, if it is not there" }
                command: { type: array, minItems: 1, items: { type: string }, description: "The program and its arguments; no shell looks at them" }
                shell: { type: string, description: "Instead of a command: a line for /bin/sh" }
                directory: { type: string, description: "Where it runs; the home of the container, if it is not there" }
                environment: { $ref: "#/components/schemas/Texts", description: "Beside what the container has" }
                timeMillis: { type: integer, minimum: 1, description: "Ended, and FAILED, when it takes longer" }
                cpuSeconds: { type: integer, minimum: 1, description: "Processor time of each of its processes" }
                memoryBytes: { type: integer, minimum: 0, description: "Address space of each of its processes; 0 for any" }
                outputBytes: { type: integer, minimum: 0, maximum: 524288, default: 65536, description: "How much of its output is kept: the end" }
                member: { type: string, description: "The only one where it may run" }
                having: { $ref: "#/components/schemas/Texts", description: "What members where it may run say of themselves" }
                after: { type: array, maxItems: 100, items: { type: string }, description: Jobs that have to succeed before }
                attempts: { type: integer, minimum: 1, maximum: 100, default: 1, description: "How often it may be begun in all if members go while they run it" }
      responses:
        "200":
          description: "The group has it: it outlives any member"
          content:
            application/json:
              schema: { $ref: "#/components/schemas/Job" }
        default: { $ref: "#/components/responses/Problem" }
  /v1/groups/{group}/jobs/{job}:
    parameters:
      - $ref: "#/components/parameters/group"
      - $ref: "#/components/parameters/job"
    get:
      operationId: getJob
      summary: "A job, at once or when it has finished"
      parameters:
        - { name: waitMillis, in: query, description: "Wait for its end so long, but not longer than three quarters of what a request may take", schema: { type: integer, minimum: 0 } }
      responses:
        "200":
          description: "As it stands: if its state is QUEUED or RUNNING, it had not finished in this time"
          content:
            application/json:
              schema: { $ref: "#/components/schemas/Job" }
        default: { $ref: "#/components/responses/Problem" }
  /v1/groups/{group}/jobs/{job}/output:
    parameters:
      - $ref: "#/components/parameters/group"
      - $ref: "#/components/parameters/job"
    get:
      operationId: getOutput
      summary: The end of what a job has written
      responses:
        "200":
          description: "Both of its streams together. Of a job that runs, only its member knows"
          content:
            application/json:
              schema:
                type: object
                required: [totalBytes]
                additionalProperties: false
                properties:
                  totalBytes: { type: integer, description: How much it has written in all }
                  text: { type: string }
                  base64: { type: string, description: "Instead of a text, if it is none in UTF-8" }
        default: { $ref: "#/components/responses/Problem" }
  /v1/groups/{group}/jobs/{job}/cancel:
    parameters:
      - $ref: "#/components/parameters/group"
      - $ref: "#/components/parameters/job"
    post:
      operationId: cancelJob
      summary: "Cancel a job: it never runs, or is ended. One that has finished stays as it is"
      responses:
        "200":
          description: "The job; if it still runs, its end comes soon"
          content:
            application/json:
              schema: { $ref: "#/components/schemas/Job" }
        default: { $ref: "#/components/responses/Problem" }
  /v1/modules:
    get:
      operationId: listModules
      summary: What this node could run a group on
      responses:
        "200":
          description: The names by which a change of the stack calls them
          content:
            application/json:
              schema:
                type: object
                required: [protocols, transports, security]
                additionalProperties: false
                properties:
                  protocols: { type: array, items: { type: string } }
                  transports: { type: array, items: { type: string } }
                  security: { type: array, items: { type: string } }
        default: { $ref: "#/components/responses/Problem" }
  /v1/groups/{group}/statistics:
    parameters:
      - $ref: "#/components/parameters/group"
    get:
      operationId: getStatistics
      summary: All that this node can tell of the group
      responses:
        "200":
          description: Counters, gauges and settings, by name
          content:
            application/json:
              schema:
                type: object
                required: [statistics]
                additionalProperties: false
                properties:
                  statistics: { $ref: "#/components/schemas/Texts" }
        default: { $ref: "#/components/responses/Problem" }
  /v1/groups/{group}/pulse:
    parameters:
      - $ref: "#/components/parameters/group"
    get:
      operationId: streamPulse
      summary: How the group fares, once a second
      description: >
        Server-Sent Events, as many at any load: counts, never messages. The console is drawn from them. The first has the last two minutes, as far as somebody watched, and
        all of the history.
      responses:
        "200":
          description: A pulse each second, without end
          content:
            text/event-stream:
              schema: { $ref: "#/components/schemas/Pulse" }
        default: { $ref: "#/components/responses/Problem" }
  /v1/groups/{group}/history:
    parameters:
      - $ref: "#/components/parameters/group"
    get:
      operationId: getHistory
      summary: Views, stacks and suspicions since this node has been in the group
      parameters:
        - name: after
          in: query
          description: The id of the last event that was seen
          schema: { type: integer, default: 0 }
      responses:
        "200":
          description: The oldest first; the last 500
          content:
            application/json:
              schema:
                type: object
                required: [events]
                additionalProperties: false
                properties:
                  events: { type: array, items: { $ref: "#/components/schemas/Happening" } }
        default: { $ref: "#/components/responses/Problem" }
  /v1/groups/{group}/deliveries:
    parameters:
      - $ref: "#/components/parameters/group"
    get:
      operationId: listDeliveries
      summary: The messages delivered last
      description: >
        Nobody listens while nobody asks: the first request waits up to a second for messages, and what comes in the half minute after the last is kept. In a busy group it
        is the next page full. For every message, there are the events.
      parameters:
        - name: limit
          in: query
          schema: { type: integer, minimum: 1, maximum: 500, default: 100 }
      responses:
        "200":
          description: The newest first, with the first 256 bytes of each
          content:
            application/json:
              schema:
                type: object
                required: [deliveries]
                additionalProperties: false
                properties:
                  deliveries: { type: array, items: { $ref: "#/components/schemas/Delivered" } }
        default: { $ref: "#/components/responses/Problem" }
components:
  securitySchemes:
    token:
      type: http
      scheme: bearer
      description: A token of the file of credentials, if the node has one
  parameters:
    group:
      name: group
      in: path
      required: true
      description: The name of a group
      schema: { type: string }
    region:
      name: region
      in: path
      required: true
      schema: { type: string }
    table:
      name: table
      in: path
      required: true
      schema: { type: string }
    agreement:
      name: agreement
      in: path
      required: true
      schema: { type: string }
    job:
      name: job
      in: path
      required: true
      description: The id of a job
      schema: { type: string }
    key:
      name: key
      in: query
      required: true
      description: "Of the row: any bytes, percent-encoded where they are no letters or digits"
      schema: { type: string }
    read:
      name: read
      in: query
      description: >
        linearizable: all that anybody was told, anywhere, before the call is in the answer. local: what this node has now, at once, which may be older.
      schema: { enum: [linearizable, local], default: linearizable }
  responses:
    Acked:
      description: It is done, at every member
      content:
        application/json:
          schema:
            type: object
            required: [outcome, receipt]
            additionalProperties: false
            properties:
              outcome: { const: acked }
              receipt: { $ref: "#/components/schemas/Receipt" }
    Written:
      description: It is done, at every member
      content:
        application/json:
          schema:
            type: object
            required: [outcome, receipt, revision]
            additionalProperties: false
            properties:
              outcome: { const: acked }
              receipt: { $ref: "#/components/schemas/Receipt" }
              revision: { type: integer }
    Problem:
      description: Why there is no other answer
      content:
        application/problem+json:
          schema: { $ref: "#/components/schemas/Problem" }
  schemas:
    Group:
      type: object
      required: [name, state, why, self, incarnation, epoch, stack]
      additionalProperties: false
      properties:
        name: { type: string }
        state: { $ref: "#/components/schemas/State" }
        why: { type: string, description: "Why it is in this state, for a person; empty if there is nothing to say" }
        self: { type: string, description: "The name of this node" }
        incarnation: { $ref: "#/components/schemas/Hex" }
        epoch: { type: integer, description: "Counts the stacks that the log has had" }
        stack: { $ref: "#/components/schemas/Stack" }
        view: { $ref: "#/components/schemas/View" }
    State:
      enum: [JOINING, ACTIVE, BLOCKED, LEFT]
    AgreementKind:
      enum: [join, midpoint, average, own]
    AgreementValue:
      description: "A number; of a join, whole numbers by name"
      oneOf:
        - type: number
        - type: object
          additionalProperties: { type: integer }
    Agreement:
      type: object
      required: [name, kind, epsilon, settled, trouble]
      additionalProperties: false
      properties:
        name: { type: string }
        kind: { $ref: "#/components/schemas/AgreementKind" }
        contraction: { type: string }
        epsilon: { type: number }
        value: { $ref: "#/components/schemas/AgreementValue", description: "Not there before anybody has proposed, as the next three" }
        spread: { type: number, description: "How far apart members are" }
        contributors: { type: integer, description: "How many members' proposals count" }
        version: { $ref: "#/components/schemas/Hex", description: "Who sees the same version sees the same value" }
        settled: { type: boolean, description: "Whether the log says that all members hold this" }
        settledAt: { $ref: "#/components/schemas/Receipt" }
        frozen:
          type: object
          required: [value, receipt]
          additionalProperties: false
          description: "What the group committed itself to last"
          properties:
            value: { $ref: "#/components/schemas/AgreementValue" }
            receipt: { $ref: "#/components/schemas/Receipt" }
        trouble: { type: string, description: "What keeps this node from moving, for a person; empty if nothing does" }
    Job:
      type: object
      required: [id, state, why, command, place, submitted]
      additionalProperties: false
      properties:
        id: { type: string }
        state: { enum: [QUEUED, RUNNING, SUCCEEDED, FAILED, CANCELLED, LOST, SKIPPED] }
        why: { type: string, description: "Why it is in this state, for a person; perhaps empty" }
        command: { type: array, items: { type: string } }
        place: { type: integer, description: "In the queue; tells it from a later job of the same id" }
        submitted: { type: string, format: date-time }
        member: { type: string, description: "That runs it, or ran it last; not there before it was begun, as the next three" }
        attempt: { type: integer }
        token: { type: integer, description: "Its fencing token, greater than that of any attempt before" }
        started: { type: string, format: date-time }
        ended: { type: string, format: date-time }
        exitCode: { type: integer, description: Of a command that ended by itself }
    Hex:
      type: string
      pattern: "^[0-9a-f]+$"
    View:
      type: object
      required: [number, index, line, policy, members]
      additionalProperties: false
      properties:
        number: { type: integer }
        index: { type: integer, description: "Its place in the log" }
        line: { $ref: "#/components/schemas/Hex", description: "Names the unbroken history that it belongs to" }
        policy: { enum: [MAJORITY, LAST_SURVIVOR, STATIC] }
        members:
          type: array
          description: Names, the oldest first
          items: { type: string }
    Member:
      type: object
      required: [name, incarnation, ordinal, rank, addresses, properties]
      additionalProperties: false
      properties:
        name: { type: string }
        incarnation: { $ref: "#/components/schemas/Hex" }
        ordinal: { type: integer, description: "The smaller, the older" }
        rank: { type: integer, description: "Its place among the members, from 0" }
        addresses: { $ref: "#/components/schemas/Texts" }
        properties: { $ref: "#/components/schemas/Texts" }
    Texts:
      type: object
      additionalProperties: { type: string }
    Stack:
      type: object
      required: [protocol, transport, security, settings]
      additionalProperties: false
      properties:
        protocol: { type: string }
        transport: { type: string }
        security: { type: string }
        settings: { $ref: "#/components/schemas/Texts" }
    StackProposal:
      type: object
      required: [protocol]
      additionalProperties: false
      properties:
        protocol: { type: string, description: "ring or quorum, for example" }
        transport: { type: string, description: "The group's, if it is not there" }
        security: { type: string, description: "The group's, if it is not there" }
        settings: { $ref: "#/components/schemas/Texts", description: "The protocol's own; what is not named has its default" }
    Receipt:
      type: object
      description: Where in the log something stands. A later operation has a greater one.
      required: [epoch, index]
      additionalProperties: false
      properties:
        epoch: { type: integer }
        index: { type: integer }
    Token:
      type: string
      description: "A fencing token, as EPOCH:INDEX: of two owners, the later has the greater"
      pattern: "^[0-9]+:[0-9]+$"
    NumberType:
      enum: [long, byte, short, int, float, double]
      default: long
    Number:
      description: "A number. Of the client, also as a text, since some languages lose digits of large ones. What is no number or infinite is a text: NaN"
      type: [number, string]
    Decision:
      enum: [COMMITTED, ROLLED_BACK, EXPIRED]
    Row:
      type: object
      required: [revision]
      additionalProperties: false
      properties:
        key: { type: string, description: "If it is a text in UTF-8" }
        keyBase64: { type: string, description: If it is none }
        revision: { type: integer, description: Of the write that gave it this value }
        text: { type: string, description: "Its value, if that is a text in UTF-8" }
        base64: { type: string, description: "Its value, if that is none" }
    Step:
      type: object
      required: [do, table]
      additionalProperties: false
      properties:
        do: { enum: [ifRevision, ifAbsent, ifValue, put, delete, deletePrefix, add, get] }
        table: { type: string }
        key: { type: string }
        keyBase64: { type: string, description: Instead of key }
        text: { type: string, description: Of put and ifValue }
        base64: { type: string, description: Instead of text }
        revision: { type: integer, description: Of ifRevision }
        timeToLiveMillis: { type: integer, description: Of put }
        delta: { type: integer, description: Of add }
        least: { type: integer, description: "Of add: it goes on only if the sum is not less" }
    Event:
      type: object
      required: [type, receipt]
      properties:
        type:
          enum: [begin, view, message, stack, state, quiet, compacted]
          description: >
            begin: the group as it is when the stream begins. view: a membership was installed. message: one was delivered. stack: the log goes on in another epoch. state: the
            standing of this node changed. quiet: nothing for ten seconds. compacted: events are missing here.
        receipt: { $ref: "#/components/schemas/Receipt" }
        group: { $ref: "#/components/schemas/Group", description: "Of begin" }
        number: { type: integer, description: "Of view, as all that a view has" }
        index: { type: integer }
        line: { $ref: "#/components/schemas/Hex" }
        policy: { type: string }
        members: { type: array, items: { type: string } }
        joined: { type: array, items: { type: string }, description: "Of view; who was not in the view before" }
        left: { type: array, items: { type: string }, description: "Of view; who was" }
        history:
          type: object
          description: Of view; where this node's history of changes is. Members that have as many changes have the same hash.
          required: [count, hash]
          additionalProperties: false
          properties:
            count: { type: integer }
            hash: { $ref: "#/components/schemas/Hex" }
        id: { type: string, description: "Of message; by which its submitter had it delivered once" }
        view: { type: integer, description: "Of message; the number of the view in which it was delivered" }
        sender: { type: string, description: "Of message" }
        level: { enum: [BEST_EFFORT, RELIABLE, ATOMIC], description: "Of message" }
        sha256: { $ref: "#/components/schemas/Hex", description: "Of message; the hash of its bytes" }
        text: { type: string, description: "Of message; its bytes, if they are a text in UTF-8" }
        base64: { type: string, description: "Of message; its bytes, if they are none" }
        stack: { $ref: "#/components/schemas/Stack", description: "Of stack" }
        state: { $ref: "#/components/schemas/State", description: "Of state" }
        why: { type: string, description: "Of state" }
        detail: { type: string, description: "Of compacted" }
    Pulse:
      type: object
      required: [rates, group, events]
      additionalProperties: false
      properties:
        before: { type: array, items: { $ref: "#/components/schemas/Rates" }, description: "Of the first one; the oldest first" }
        rates: { $ref: "#/components/schemas/Rates" }
        group:
          type: object
          description: A group, as getGroup has it, with the names of its models, and its members as listMembers has them, each with how it fares
          required: [name, state, why, self, epoch, stack, models, members]
          properties:
            models: { type: array, items: { type: string } }
            members: { type: array, items: { $ref: "#/components/schemas/Fellow" } }
        events: { type: array, items: { $ref: "#/components/schemas/Happening" }, description: "Since the pulse before" }
    Rates:
      type: object
      required: [time, entries, bytes, read, delivery]
      additionalProperties: false
      properties:
        time: { $ref: "#/components/schemas/Time" }
        entries: { type: integer, description: "Entries delivered here, a second" }
        bytes: { type: integer, description: "The same in bytes" }
        read:
          type: object
          description: How long linearizable reads took that this node made to measure it; empty if none was answered
          properties: { medianMicros: { type: integer }, maxMicros: { type: integer } }
        delivery:
          type: object
          description: How long submissions of this node took to their delivery; empty if there were none
          properties: { medianMicros: { type: integer }, p99Micros: { type: integer } }
    Fellow:
      type: object
      required: [name, self, role, linkTo, linkFrom, suspected]
      properties:
        name: { type: string }
        self: { type: boolean, description: "Whether it is this node" }
        role: { enum: [member, numberer, leader] }
        linkTo: { type: boolean, description: "Whether the link from this node to it stands" }
        linkFrom: { type: boolean }
        suspected: { type: boolean, description: "Whether this node takes it for gone" }
        roundTripMicros: { type: integer }
        inFlightBytes: { type: integer, description: "Submitted there, and not delivered there yet" }
        behind: { type: integer, description: "Entries that another member has delivered, and it has not" }
        callbackBytes: { type: integer, description: "What waits there for listeners" }
        pauses: { type: integer, description: "Changes of the stack that it has seen" }
        lastPauseMicros: { type: integer, description: "For how long the last of them held its deliveries up" }
    Happening:
      type: object
      required: [id, time, type]
      properties:
        id: { type: integer }
        time: { $ref: "#/components/schemas/Time" }
        type: { enum: [view, stack, state, suspicion, divergence] }
        joined: { type: array, items: { type: string }, description: "Of view" }
        left:
          type: object
          description: "Of view; who left it, and why. died: its process ended. silent: nothing was heard of it. ejected: by a model. left: by its own wish."
          additionalProperties: { enum: [died, silent, ejected, left] }
        member: { type: string, description: "Of suspicion" }
        suspected: { type: boolean, description: "Of suspicion; false when it was heard again" }
        why: { type: string }
    Delivered:
      type: object
      required: [receipt, time, sender, level, size]
      additionalProperties: false
      properties:
        receipt: { $ref: "#/components/schemas/Receipt" }
        time: { $ref: "#/components/schemas/Time" }
        sender: { type: string }
        level: { enum: [BEST_EFFORT, RELIABLE, ATOMIC] }
        size: { type: integer, description: "In bytes" }
        text: { type: string }
        base64: { type: string }
    Time:
      type: integer
      description: Milliseconds since 1970, by this node's clock
    Problem:
      type: object
      required: [type, title, status, detail]
      properties:
        type: { type: string, description: "urn:consort:problem: and a word that programs can tell it by" }
        title: { type: string }
        status: { type: integer }
        detail: { type: string, description: "What happened, why, and what to do, for a person" }
        outcome:
          enum: [rejected, unknown]
          description: "Of what changes something. rejected: surely not done, so it is safe to ask again. unknown: it may be done, or yet be done."
        reason: { type: string, description: "Of rejected: BUSY, BLOCKED, TOO_LARGE, NOT_A_MEMBER, NO_SUCH_TARGET, REFUSED, or a model's own, as CONFLICT" }
        nearest: { type: string, description: "The nearest name that is known" }
        field: { type: string }
        parameter: { type: string }
