openapi: 3.1.0
info:
  title: Consort
  version: "1"
  summary: HTTP API for Consort groups
  description: >
    Access to the groups of a Consort node. docs/reference/http.md is the manual, with examples. Errors are problem details (RFC 9457).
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
      summary: List this node's groups
      responses:
        "200":
          description: The groups, sorted by name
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
      summary: Get a group
      responses:
        "200":
          description: The group as this node sees it
          content:
            application/json:
              schema: { $ref: "#/components/schemas/Group" }
        default: { $ref: "#/components/responses/Problem" }
  /v1/groups/{group}/view:
    parameters:
      - $ref: "#/components/parameters/group"
    get:
      operationId: getView
      summary: Get the current view
      responses:
        "200":
          description: The latest view installed on this node
          content:
            application/json:
              schema: { $ref: "#/components/schemas/View" }
        default: { $ref: "#/components/responses/Problem" }
  /v1/groups/{group}/members:
    parameters:
      - $ref: "#/components/parameters/group"
    get:
      operationId: listMembers
      summary: List the members, with their addresses and properties
      responses:
        "200":
          description: The members, oldest first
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
  /v1/groups/{group}/security:
    parameters:
      - $ref: "#/components/parameters/group"
    get:
      operationId: getSecurity
      summary: Get the security level and the secret of each link of this node
      responses:
        "200":
          description: This node's security configuration, and its links that are up
          content:
            application/json:
              schema:
                type: object
                required: [level, minimum, protected, secrets, links]
                additionalProperties: false
                properties:
                  level: { $ref: "#/components/schemas/SecurityLevel" }
                  minimum: { $ref: "#/components/schemas/SecurityLevel", description: "The weakest level that this node accepts" }
                  protected: { type: boolean, description: "False while this node or one of its peers accepts the level none" }
                  secrets: { type: array, items: { type: string }, description: "The names of the secrets. The node dials with the first secret" }
                  links:
                    type: array
                    items:
                      type: object
                      required: [peer, direction, transport, level, secret]
                      additionalProperties: false
                      properties:
                        peer: { type: string }
                        direction: { enum: [in, out] }
                        transport: { type: string }
                        level: { $ref: "#/components/schemas/SecurityLevel" }
                        secret: { type: string, description: "The name of the secret; empty at the level none" }
        default: { $ref: "#/components/responses/Problem" }
  /v1/groups/{group}/stack:
    parameters:
      - $ref: "#/components/parameters/group"
    get:
      operationId: getStack
      summary: Get the stack
      responses:
        "200":
          description: The protocol and transport of this node's current epoch
          content:
            application/json:
              schema: { $ref: "#/components/schemas/Stack" }
        default: { $ref: "#/components/responses/Problem" }
    put:
      operationId: changeStack
      summary: Change the stack of a running group
      requestBody:
        required: true
        content:
          application/json:
            schema: { $ref: "#/components/schemas/StackProposal" }
      responses:
        "200":
          description: The group has changed to the new stack
          content:
            application/json:
              schema:
                type: object
                required: [outcome, epoch, lastIndex]
                additionalProperties: false
                properties:
                  outcome: { const: changed }
                  epoch: { type: integer, description: "The new epoch" }
                  lastIndex: { type: integer, description: "The index of the last entry of the previous epoch" }
        default: { $ref: "#/components/responses/Problem" }
  /v1/groups/{group}/voters:
    parameters:
      - $ref: "#/components/parameters/group"
    get:
      operationId: getVoters
      summary: List the voters and learners
      responses:
        "200":
          description: What this node knows of them
          content:
            application/json:
              schema: { $ref: "#/components/schemas/Voters" }
        default: { $ref: "#/components/responses/Problem" }
    post:
      operationId: changeVoters
      summary: Change the voters of a durable group
      description: All changes take effect in one step. This always requires a token.
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              properties:
                add: { type: array, items: { type: string }, description: "Names of members" }
                remove: { type: array, items: { type: string }, description: "Names of voters" }
                replace: { type: array, items: { type: string }, maxItems: 2, description: "The old voter and, unless it has the same name, the new one" }
      responses:
        "200":
          description: The change is committed
          content:
            application/json:
              schema: { $ref: "#/components/schemas/Voters" }
        default: { $ref: "#/components/responses/Problem" }
  /v1/groups/{group}/versions:
    parameters:
      - $ref: "#/components/parameters/group"
    get:
      operationId: getVersions
      summary: List the version levels
      responses:
        "200":
          description: The levels, sorted by module
          content:
            application/json:
              schema: { $ref: "#/components/schemas/Versions" }
        default: { $ref: "#/components/responses/Problem" }
  /v1/groups/{group}/versions/raise:
    parameters:
      - $ref: "#/components/parameters/group"
    post:
      operationId: raiseVersions
      summary: Raise the version levels after a rolling upgrade
      description: All members and voters must run the same versions. This can't be undone, and always requires a token.
      responses:
        "200":
          description: The levels, sorted by module
          content:
            application/json:
              schema: { $ref: "#/components/schemas/Versions" }
        default: { $ref: "#/components/responses/Problem" }
  /v1/groups/{group}/messages:
    parameters:
      - $ref: "#/components/parameters/group"
    post:
      operationId: submitMessage
      summary: Submit a message
      description: The request body is the message, regardless of its content type.
      parameters:
        - name: id
          in: query
          description: >
            An id that the client chooses to make retries safe. The message is delivered once, and every retry on any member returns the same receipt.
            A different message under a used id gets 409. The group remembers at least the last 131,072 ids.
          schema: { type: string, pattern: "^[A-Za-z0-9._-]{1,64}$" }
        - name: level
          in: query
          description: The delivery level. An id requires atomic.
          schema: { enum: [atomic, reliable, best-effort], default: atomic }
      requestBody:
        required: true
        content:
          "*/*": {}
      responses:
        "200":
          description: The message is in the log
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
      summary: Stream the group's events
      description: >
        One JSON object per line, or Server-Sent Events with the same data if the client accepts text/event-stream.
        The id of a Server-Sent Event is a valid value for `after`. A `compacted` event replaces missing events.
      parameters:
        - name: after
          in: query
          description: >
            Resume after the event with this receipt and the timeline of its view, as EPOCH:INDEX:TIMELINE. Browsers send it automatically as Last-Event-ID.
            0:0 asks for all events.
          schema: { type: string, pattern: "^(0:0|[0-9]+:[0-9]+:[0-9a-f]{1,16})$" }
      responses:
        "200":
          description: An endless stream of events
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
      summary: List the shared memory regions
      responses:
        "200":
          description: The regions on this node, sorted by name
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
                      required: [name, index, sizeBytes, allocatedBytes]
                      additionalProperties: false
                      properties:
                        name: { type: string }
                        index: { type: integer }
                        sizeBytes: { type: integer }
                        allocatedBytes: { type: integer }
        default: { $ref: "#/components/responses/Problem" }
  /v1/groups/{group}/memory/{region}:
    parameters:
      - $ref: "#/components/parameters/group"
      - $ref: "#/components/parameters/region"
    put:
      operationId: createRegion
      summary: Create a zero-filled region, unless it already exists with this size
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
      summary: Read a number or bytes
      parameters:
        - { name: offset, in: query, required: true, schema: { type: integer, minimum: 0 } }
        - { name: type, in: query, description: "The type of the number", schema: { $ref: "#/components/schemas/NumberType" } }
        - { name: length, in: query, description: "Read this many bytes instead of a number", schema: { type: integer, minimum: 0 } }
        - $ref: "#/components/parameters/read"
      responses:
        "200":
          description: The number, or the bytes as text or base64
          content:
            application/json:
              schema:
                type: object
                required: [receipt]
                additionalProperties: false
                properties:
                  receipt: { $ref: "#/components/schemas/Receipt", description: "The log position that the read reflects" }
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
      summary: Write a number or bytes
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
                text: { type: string, description: "Text to write as UTF-8, instead of a value" }
                base64: { type: string, description: "Bytes to write, instead of a value" }
      responses:
        "200": { $ref: "#/components/responses/Acked" }
        default: { $ref: "#/components/responses/Problem" }
  /v1/groups/{group}/memory/{region}/cas:
    parameters:
      - $ref: "#/components/parameters/group"
      - $ref: "#/components/parameters/region"
    post:
      operationId: compareAndSet
      summary: Write a number if the current value equals the expected one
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
          description: Whether the number was written, and the previous value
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
          description: The previous value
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
      summary: List the tables
      responses:
        "200":
          description: The tables on this node, sorted by name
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
      summary: Create a table
      requestBody:
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              properties:
                quotaBytes: { type: integer, minimum: 1, description: "Defaults to 1 GiB" }
      responses:
        "200": { $ref: "#/components/responses/Written" }
        default: { $ref: "#/components/responses/Problem" }
  /v1/groups/{group}/tables/{table}/rows:
    parameters:
      - $ref: "#/components/parameters/group"
      - $ref: "#/components/parameters/table"
    get:
      operationId: scanRows
      summary: List rows in key order
      parameters:
        - { name: prefix, in: query, description: "Return only keys with this prefix", schema: { type: string } }
        - { name: from, in: query, description: "The start key (inclusive)", schema: { type: string } }
        - { name: to, in: query, description: "The end key (exclusive)", schema: { type: string } }
        - { name: limit, in: query, description: "The maximum number of rows. Defaults to 100", schema: { type: integer, minimum: 1, maximum: 1000 } }
        - $ref: "#/components/parameters/read"
      responses:
        "200":
          description: The rows, all read at the same revision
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
                  complete: { type: boolean, description: "False if there may be more rows, because of the limit or because the response would be too large. To continue, set `from` to the last key followed by %00" }
        default: { $ref: "#/components/responses/Problem" }
  /v1/groups/{group}/tables/{table}/row:
    parameters:
      - $ref: "#/components/parameters/group"
      - $ref: "#/components/parameters/table"
      - $ref: "#/components/parameters/key"
    get:
      operationId: getRow
      summary: Get a row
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
      description: The request body is the value, regardless of its content type.
      parameters:
        - name: revision
          in: query
          description: Write only if the row has this revision. With 0, write only if the row does not exist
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
      summary: Delete a row if it exists
      responses:
        "200": { $ref: "#/components/responses/Written" }
        default: { $ref: "#/components/responses/Problem" }
  /v1/groups/{group}/transactions:
    parameters:
      - $ref: "#/components/parameters/group"
    post:
      operationId: transact
      summary: Perform several steps atomically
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
                lock: { type: integer, description: "The lock to write under" }
                token: { $ref: "#/components/schemas/Token", description: "The lock's fencing token" }
                unlock: { type: boolean, description: "Whether to release the lock with this transaction" }
      responses:
        "200":
          description: The transaction was committed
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
                    description: One row for each get or add step, in order. A missing row is an empty object
                    items:
                      anyOf:
                        - $ref: "#/components/schemas/Row"
                        - { type: object, maxProperties: 0 }
        default: { $ref: "#/components/responses/Problem" }
  /v1/groups/{group}/inventory/{list}:
    parameters:
      - $ref: "#/components/parameters/group"
      - { name: list, in: path, required: true, description: "features and standby come from add-ons. Other extensions may add more", schema: { type: string, examples: [elections, locks, maps, queues, tables, services, regions, agreements, voters, features, standby] } }
    get:
      operationId: getInventory
      summary: Read a page of one of the console's lists
      description: Elections, locks and standby services are linearizable, and fail while the group is blocked. The other lists are local.
      parameters:
        - { name: search, in: query, description: "Text that an item's name, or a lock's table, must contain, in any case. The table objects.locks matches only its full name", schema: { type: string } }
        - { name: offset, in: query, description: "How many matches to skip", schema: { type: integer, minimum: 0, default: 0 } }
        - { name: limit, in: query, schema: { type: integer, minimum: 1, maximum: 1000, default: 100 } }
      responses:
        "200":
          description: The items that the client may see, sorted by name
          content:
            application/json:
              schema:
                type: object
                required: [total, items]
                additionalProperties: false
                properties:
                  total: { type: integer, description: "The number of matches on all pages" }
                  items:
                    type: array
                    items:
                      type: object
                      required: [name]
                      additionalProperties: false
                      properties:
                        name: { type: string, description: "In hexadecimal if it has control characters, or is not UTF-8" }
                        leader: { type: string, description: "Elections: the member that leads" }
                        candidates: { type: array, items: { type: string }, description: "Elections: the members that wait, the next one first" }
                        table: { type: string, description: "Locks: the table of the key or range" }
                        holders: { type: array, items: { type: string }, description: "Locks: the member of each granted request" }
                        waiters: { type: array, items: { type: string }, description: "Locks: the member of each waiting request, the oldest first" }
                        blockedBy: { type: array, items: { type: string }, description: "Locks: up to 8 requests for other keys or ranges that block the waiters, in words. Absent if there are none" }
                        size: { type: integer, description: "Maps and tables: the entries. Queues: the items that are not acknowledged. Agreements: the entries of a max-map" }
                        bytes: { type: integer, description: "Maps and tables: the size that counts towards the quota. Regions: the size" }
                        role: { type: string, description: "Voters: as in getVoters" }
                        state: { type: string, description: "Voters: as in getVoters. Standby: starting, active, stopping or down. Agreements: empty, converging or settled" }
                        disk: { type: string, description: "Voters: as in getVoters" }
                        holder: { type: string, description: "Standby: the candidate that runs the service; empty if it is down" }
                        ready: { type: array, items: { type: string }, description: "Standby: the candidates that can take over" }
                        failed: { type: array, items: { type: string }, description: "Standby: the candidates that have failed. Features: the selected members that can't run the group's features" }
                        replication: { type: string, description: "Services: the replication algorithm" }
                        replicas: { type: array, items: { type: string }, description: "Services: the members that are ready, longest-serving first" }
                        inactive: { type: array, items: { type: string }, description: "Services: the members that are loading the state, or are writing their last checkpoint" }
                        calls: { type: integer, description: "Services: the calls that this member has seen" }
                        detail: { type: string, description: "Services and agreements: what is wrong at this member, or empty" }
                        version: { type: string, description: "Features: the version in the ID" }
                        bundles: { type: integer, description: "Features: the number of bundles" }
                        members: { type: array, items: { type: string }, description: "Features: the members that run it" }
                        allocatedBytes: { type: integer, description: "Regions: the memory in use at this member" }
                        kind: { type: string, description: "Agreements: max-map, midpoint, average, or the name of a custom function" }
                        value: { type: number, description: "Agreements on a number: the current value, if there is one" }
        default: { $ref: "#/components/responses/Problem" }
  /v1/groups/{group}/locks:
    parameters:
      - $ref: "#/components/parameters/group"
    get:
      operationId: listLocks
      summary: List held and requested locks
      responses:
        "200":
          description: The locks, oldest request first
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
                        delayMillis: { type: integer, description: "Present if the holder has lost the lock but not released it. The time until it passes on" }
                        passesOn: { type: string, description: "The same, as text for operators" }
        default: { $ref: "#/components/responses/Problem" }
    post:
      operationId: lock
      summary: Acquire a lock on one or more scopes atomically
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
                    description: A key, a key prefix, or the whole table
                    additionalProperties: false
                    properties:
                      table: { type: string }
                      key: { type: string }
                      keyBase64: { type: string }
                      prefix: { type: string }
                      shared: { type: boolean, description: "Whether the lock is shared instead of exclusive" }
                leaseMillis: { type: integer, minimum: 1, description: "How long the lock is held unless it is renewed. Defaults to 30 s" }
                waitMillis: { type: integer, minimum: 0, description: "How long to wait for the lock. Defaults to the request timeout" }
      responses:
        "200":
          description: The lock was granted
          content:
            application/json:
              schema:
                type: object
                required: [outcome, receipt, lock, token]
                additionalProperties: false
                properties:
                  outcome: { const: acked }
                  receipt: { $ref: "#/components/schemas/Receipt" }
                  lock: { type: integer, description: "The lock's number" }
                  token: { $ref: "#/components/schemas/Token" }
        default: { $ref: "#/components/responses/Problem" }
  /v1/groups/{group}/locks/{lock}:
    parameters:
      - $ref: "#/components/parameters/group"
      - { name: lock, in: path, required: true, schema: { type: integer } }
      - { name: token, in: query, required: true, description: "The lock's fencing token", schema: { $ref: "#/components/schemas/Token" } }
    put:
      operationId: renewLock
      summary: Renew a lock's lease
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
  /v1/groups/{group}/services:
    parameters:
      - $ref: "#/components/parameters/group"
    get:
      operationId: listServices
      summary: List the replicated services, as this node knows them
      responses:
        "200":
          description: The services
          content:
            application/json:
              schema:
                type: object
                required: [services]
                additionalProperties: false
                properties:
                  services:
                    type: array
                    items:
                      type: object
                      required: [name, algorithm, interfaces, replicas]
                      additionalProperties: false
                      properties:
                        name: { type: string }
                        algorithm: { type: string }
                        interfaces: { type: array, items: { type: string } }
                        replicas: { type: array, items: { type: string }, description: "The members whose objects serve" }
                        inactive: { type: array, items: { type: string }, description: "The other replicas, as MEMBER:ROLE" }
                        calls: { type: integer }
                        release: { type: string }
                        mismatches: { type: integer }
                        detail: { type: string, description: "Why this node's object does not serve; may be empty" }
        default: { $ref: "#/components/responses/Problem" }
  /v1/groups/{group}/services/{service}:
    parameters:
      - $ref: "#/components/parameters/group"
      - $ref: "#/components/parameters/service"
    get:
      operationId: describeService
      summary: Describe a service's methods and their types
      responses:
        "200":
          description: An OpenAPI 3.1 document with one operation for each method
          content:
            application/json:
              schema:
                type: object
                required: [openapi, info, paths, components]
        default: { $ref: "#/components/responses/Problem" }
  /v1/groups/{group}/services/{service}/{method}:
    parameters:
      - $ref: "#/components/parameters/group"
      - $ref: "#/components/parameters/service"
      - name: method
        in: path
        required: true
        description: The method's name, or its signature, for example add(long,int)
        schema: { type: string }
    post:
      operationId: callService
      summary: Call a method of a service
      description: If the method throws an exception, the response is a problem with status 422.
      parameters:
        - name: id
          in: query
          description: >
            An id that the client chooses to make retries safe. The call is executed once, and every retry on any member returns the same result.
            A service remembers its last 32,768 ids. Without one, the server chooses one.
          schema: { type: string, pattern: "^[A-Za-z0-9._-]{1,64}$" }
      requestBody:
        description: The arguments, in order or by the names of the parameters. Omit it if there are none.
        content:
          application/json:
            schema: { type: [array, object] }
      responses:
        "200":
          description: The method has returned
          content:
            application/json:
              schema:
                type: object
                required: [outcome, id, result]
                additionalProperties: false
                properties:
                  outcome: { const: acked }
                  id: { type: string }
                  result: { description: "The returned value; null if the method is void" }
        default: { $ref: "#/components/responses/Problem" }
  /v1/groups/{group}/changes:
    parameters:
      - $ref: "#/components/parameters/group"
    get:
      operationId: listChanges
      summary: Get the change history
      parameters:
        - { name: last, in: query, description: "The maximum number of records. Defaults to 100", schema: { type: integer, minimum: 0 } }
      responses:
        "200":
          description: The head of the history and the latest records, oldest first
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
      summary: Submit a change for members to execute, and then commit or roll back
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [type]
              additionalProperties: false
              properties:
                type: { type: string, description: "The change type, which must have a handler on this node" }
                text: { type: string, description: "The argument, as UTF-8 text" }
                base64: { type: string, description: "The argument as bytes, instead of text" }
                members: { type: array, items: { type: string }, description: "The members that execute the change. Defaults to all members, unless `where` is set" }
                where: { type: string, description: "Selects members by their properties, for example role=worker and not zone=eu" }
                rule: { type: string, description: "all, majority, any, a number, or the name of a registered rule" }
                timeoutMillis: { type: integer, minimum: 1 }
                ejectOnMismatch: { type: boolean }
      responses:
        "200":
          description: The change was decided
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
      summary: List the agreements
      responses:
        "200":
          description: The agreements as this node sees them, sorted by name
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
      summary: Get an agreement
      responses:
        "200":
          description: The current value, its spread, and whether the members have settled, as this node sees them
          content:
            application/json:
              schema: { $ref: "#/components/schemas/Agreement" }
        default: { $ref: "#/components/responses/Problem" }
    put:
      operationId: openAgreement
      summary: Open an agreement, unless it already exists with this kind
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
                epsilon: { type: number, exclusiveMinimum: 0, default: 0.001, description: "For numeric kinds, the maximum difference between settled members" }
                function: { type: string, description: "For the kind custom, the name of a function that is registered on the nodes" }
      responses:
        "200": { $ref: "#/components/responses/Acked" }
        default: { $ref: "#/components/responses/Problem" }
    delete:
      operationId: dropAgreement
      summary: Delete an agreement, with its proposals and its frozen value
      responses:
        "200": { $ref: "#/components/responses/Acked" }
        default: { $ref: "#/components/responses/Problem" }
  /v1/groups/{group}/agreements/{agreement}/propose:
    parameters:
      - $ref: "#/components/parameters/group"
      - $ref: "#/components/parameters/agreement"
    post:
      operationId: propose
      summary: Propose a value for this node. It replaces the node's previous proposal, except in a max-map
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
          description: The agreement as this node sees it. Other members receive the proposal shortly afterwards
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
      summary: Settle the value and commit it, even while members keep proposing
      requestBody:
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              properties:
                waitMillis: { type: integer, minimum: 0, description: "How long to wait for the members to settle; the outcome is unknown after that. Defaults to three quarters of the request timeout" }
      responses:
        "200":
          description: The value is in the log, and includes this node's earlier proposals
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
      summary: List jobs in submission order (a linearizable read)
      parameters:
        - { name: finished, in: query, description: "List finished jobs instead of queued and running ones", schema: { type: boolean, default: false } }
        - { name: limit, in: query, description: "The maximum number of jobs, which are the latest finished or the earliest unfinished ones. Defaults to 100", schema: { type: integer, minimum: 1, maximum: 1000 } }
      responses:
        "200":
          description: The jobs
          content:
            application/json:
              schema:
                type: object
                required: [count, jobs]
                additionalProperties: false
                properties:
                  count: { type: integer, description: "The total number, regardless of the limit" }
                  jobs:
                    type: array
                    items: { $ref: "#/components/schemas/Job" }
        default: { $ref: "#/components/responses/Problem" }
    post:
      operationId: submitJob
      summary: Submit a job. A request with the same id and content refers to the same job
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
                id: { type: string, pattern: "^[A-Za-z0-9._-]{1,64}$", description: "The job's id. Defaults to a random id" }
                command: { type: array, minItems: 1, items: { type: string }, description: "The program and its arguments, which run without a shell" }
                shell: { type: string, description: "A line for /bin/sh, instead of a command" }
                directory: { type: string, description: "The absolute path of a working directory on shared storage. By default, the job has its own" }
                environment: { $ref: "#/components/schemas/Texts", description: "Environment variables, in addition to those of the container" }
                timeMillis: { type: integer, minimum: 1, description: "The time limit. A job that exceeds it is terminated and is FAILED" }
                cpuSeconds: { type: integer, minimum: 1, description: "The CPU time limit for each process" }
                memoryBytes: { type: integer, minimum: 0, description: "The address space limit for each process, or 0 for no limit" }
                outputBytes: { type: integer, minimum: 0, maximum: 524288, default: 65536, description: "How much of the latest output to keep" }
                member: { type: string, description: "Run only on this member" }
                having: { $ref: "#/components/schemas/Texts", description: "Run only on members with these properties" }
                after: { type: array, maxItems: 100, items: { type: string }, description: "Jobs that must succeed first" }
                attempts: { type: integer, minimum: 1, maximum: 100, description: "The maximum number of starts: by default 1, or 5 with a checkpoint. A job is restarted only if its member is lost. A planned stop does not count" }
                ranks: { type: integer, minimum: 1, maximum: 10000, default: 1, description: "How many slots the job needs at once. The command runs once, and starts the other processes" }
                checkpoint: { type: string, description: "A glob for files in the job's own directory. When one was written, the directory is saved" }
                copies: { type: integer, minimum: 1, maximum: 9, default: 2, description: "How many members keep each checkpoint. Requires checkpoint" }
      responses:
        "200":
          description: The job is stored in the group and survives the loss of any member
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
      summary: Get a job, optionally waiting for it to finish
      parameters:
        - { name: waitMillis, in: query, description: "How long to wait for the job to finish, up to three quarters of the request timeout", schema: { type: integer, minimum: 0 } }
      responses:
        "200":
          description: The job. The state QUEUED or RUNNING means that it did not finish in time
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
      summary: Get the latest output of a job
      responses:
        "200":
          description: Standard output and error combined. While a job runs, only its member has the output
          content:
            application/json:
              schema:
                type: object
                required: [totalBytes]
                additionalProperties: false
                properties:
                  totalBytes: { type: integer, description: "The total number of bytes that the job has written" }
                  text: { type: string }
                  base64: { type: string, description: "Replaces text if the output is not valid UTF-8" }
        default: { $ref: "#/components/responses/Problem" }
  /v1/groups/{group}/jobs/{job}/archives/{sha256}:
    parameters:
      - $ref: "#/components/parameters/group"
      - $ref: "#/components/parameters/job"
      - { name: sha256, in: path, required: true, description: "The digest of one of the job's files or checkpoints", schema: { $ref: "#/components/schemas/Hex" } }
    get:
      operationId: getJobArchive
      summary: Download a copy of a job's directory
      responses:
        "200":
          description: A tar archive. If it can't be read or is damaged, the body is shorter than its Content-Length
          content:
            application/x-tar:
              schema: { type: string, format: binary }
        default: { $ref: "#/components/responses/Problem" }
  /v1/groups/{group}/job-input:
    parameters:
      - $ref: "#/components/parameters/group"
    get:
      operationId: getJobInputLimit
      summary: Get the size of the largest input that this node accepts now
      responses:
        "200":
          description: The limit
          content:
            application/json:
              schema:
                type: object
                required: [limitBytes]
                additionalProperties: false
                properties:
                  limitBytes: { type: integer }
        default: { $ref: "#/components/responses/Problem" }
    post:
      operationId: submitJobWithInput
      summary: Submit a job with the files that it starts with
      parameters:
        - { name: progress, in: query, description: "Respond with one JSON object on each line, to keep the connection alive. The last is the job or a problem", schema: { type: boolean, default: false } }
      requestBody:
        required: true
        description: One line with the job, as for submitJob, followed by an uncompressed tar archive
        content:
          application/octet-stream:
            schema: { type: string, format: binary }
      responses:
        "200":
          description: The job and its input are stored, and survive the loss of any member
          content:
            application/json:
              schema: { $ref: "#/components/schemas/Job" }
        default: { $ref: "#/components/responses/Problem" }
  /v1/groups/{group}/jobs/{job}/cancel:
    parameters:
      - $ref: "#/components/parameters/group"
      - $ref: "#/components/parameters/job"
    post:
      operationId: cancelJob
      summary: Cancel a job, and delete its files. A finished job keeps its state
      responses:
        "200":
          description: The job. If it is still running, it will end shortly
          content:
            application/json:
              schema: { $ref: "#/components/schemas/Job" }
        default: { $ref: "#/components/responses/Problem" }
  /v1/groups/{group}/configurations:
    parameters:
      - $ref: "#/components/parameters/group"
    get:
      operationId: listConfigurations
      summary: List the shared configurations
      responses:
        "200":
          description: The latest version of each configuration, sorted by PID
          content:
            application/json:
              schema:
                type: object
                required: [configurations]
                additionalProperties: false
                properties:
                  configurations:
                    type: array
                    items: { $ref: "#/components/schemas/ConfigurationVersion" }
        default: { $ref: "#/components/responses/Problem" }
  /v1/groups/{group}/configurations/{pid}:
    parameters:
      - $ref: "#/components/parameters/group"
      - { name: pid, in: path, required: true, description: "A PID, or FACTORY~NAME", schema: { type: string } }
    get:
      operationId: getConfiguration
      summary: Read the values of a shared configuration
      security:
        - token: []
      parameters:
        - { name: version, in: query, description: "Defaults to the latest version", schema: { type: integer } }
      responses:
        "200":
          description: The version that has the requested values
          content:
            application/json:
              schema: { $ref: "#/components/schemas/ConfigurationVersion" }
        default: { $ref: "#/components/responses/Problem" }
    post:
      operationId: setConfiguration
      summary: Change keys of a shared configuration, or create it
      security:
        - token: []
      requestBody:
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              properties:
                set: { type: object, additionalProperties: { type: string }, description: "The values by KEY, or by KEY:TYPE" }
                remove: { type: array, items: { type: string } }
      responses:
        "200":
          description: The version that has the requested values
          content:
            application/json:
              schema: { $ref: "#/components/schemas/ConfigurationVersion" }
        default: { $ref: "#/components/responses/Problem" }
    delete:
      operationId: deleteConfiguration
      summary: Delete a shared configuration at all members
      security:
        - token: []
      responses:
        "200":
          description: The version that has the requested values
          content:
            application/json:
              schema: { $ref: "#/components/schemas/ConfigurationVersion" }
        default: { $ref: "#/components/responses/Problem" }
  /v1/groups/{group}/configurations/{pid}/versions:
    parameters:
      - $ref: "#/components/parameters/group"
      - { name: pid, in: path, required: true, description: "A PID, or FACTORY~NAME", schema: { type: string } }
    get:
      operationId: listConfigurationVersions
      summary: List the kept versions of a shared configuration
      security:
        - token: []
      responses:
        "200":
          description: The versions, the oldest first
          content:
            application/json:
              schema:
                type: object
                required: [versions]
                additionalProperties: false
                properties:
                  versions:
                    type: array
                    items: { $ref: "#/components/schemas/ConfigurationVersion" }
        default: { $ref: "#/components/responses/Problem" }
  /v1/groups/{group}/configurations/{pid}/rollback:
    parameters:
      - $ref: "#/components/parameters/group"
      - { name: pid, in: path, required: true, description: "A PID, or FACTORY~NAME", schema: { type: string } }
    post:
      operationId: rollBackConfiguration
      summary: Restore an earlier version of a shared configuration
      security:
        - token: []
      requestBody:
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              properties:
                to: { type: integer, description: "Defaults to the version before the latest one" }
      responses:
        "200":
          description: The version that has the requested values
          content:
            application/json:
              schema: { $ref: "#/components/schemas/ConfigurationVersion" }
        default: { $ref: "#/components/responses/Problem" }
  /v1/groups/{group}/standby:
    parameters:
      - $ref: "#/components/parameters/group"
    get:
      operationId: listStandbyServices
      summary: List the standby services
      parameters:
        - $ref: "#/components/parameters/read"
      responses:
        "200":
          description: The services, sorted by name
          content:
            application/json:
              schema:
                type: object
                required: [services]
                additionalProperties: false
                properties:
                  services:
                    type: array
                    items: { $ref: "#/components/schemas/StandbyService" }
        default: { $ref: "#/components/responses/Problem" }
  /v1/groups/{group}/standby/{service}/move:
    parameters:
      - $ref: "#/components/parameters/group"
      - { name: service, in: path, required: true, schema: { type: string } }
    post:
      operationId: moveStandbyService
      summary: Move a standby service to another candidate
      security:
        - token: []
      requestBody:
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              properties:
                to: { type: string, description: "A candidate. Defaults to the first one that is ready" }
      responses:
        "200":
          description: The service is active at that candidate
          content:
            application/json:
              schema: { $ref: "#/components/schemas/StandbyService" }
        default: { $ref: "#/components/responses/Problem" }
  /v1/groups/{group}/features:
    parameters:
      - $ref: "#/components/parameters/group"
    get:
      operationId: listFeatures
      summary: List the group's features
      responses:
        "200":
          description: The features that the group has decided to run, sorted by name, from this node's replica
          content:
            application/json:
              schema:
                type: object
                required: [revision, features, problems]
                additionalProperties: false
                properties:
                  revision: { type: integer, description: "Grows with each committed deployment" }
                  features: { type: array, items: { $ref: "#/components/schemas/Feature" } }
                  problems: { $ref: "#/components/schemas/FeatureProblems" }
        default: { $ref: "#/components/responses/Problem" }
    post:
      operationId: deployFeature
      summary: Install or update a feature at all members, or at none
      description: Always requires a token with the role operate. Requests from web pages are refused.
      security:
        - token: []
      parameters:
        - { name: action, in: query, schema: { enum: [install, update], default: install } }
        - { name: where, in: query, description: "Selects the members that run the feature, for example role=worker. Empty selects all. By default, an update keeps the previous condition", schema: { type: string } }
        - $ref: "#/components/parameters/dryRun"
        - $ref: "#/components/parameters/startTimeout"
        - $ref: "#/components/parameters/progress"
      requestBody:
        required: true
        description: The feature's document, or a ZIP file with the document as feature.json and the jars that it refers to. The content type is ignored
        content:
          application/json:
            schema: { type: object, description: "An OSGi feature (Compendium 8, chapter 159)" }
          application/zip:
            schema: { type: string, format: binary }
      responses:
        "200": { $ref: "#/components/responses/Deployed" }
        default: { $ref: "#/components/responses/Problem" }
  /v1/groups/{group}/features/{feature}:
    parameters:
      - $ref: "#/components/parameters/group"
      - { name: feature, in: path, required: true, description: "The name of a feature, which is its artifact ID", schema: { type: string } }
    get:
      operationId: getFeature
      summary: Get a feature with its bundles
      responses:
        "200":
          description: The feature
          content:
            application/json:
              schema:
                allOf:
                  - $ref: "#/components/schemas/Feature"
                  - required: [bundles, problems]
        default: { $ref: "#/components/responses/Problem" }
    delete:
      operationId: removeFeature
      summary: Remove a feature from all members
      description: Always requires a token with the role operate. Requests from web pages are refused.
      security:
        - token: []
      parameters:
        - $ref: "#/components/parameters/dryRun"
        - $ref: "#/components/parameters/startTimeout"
        - $ref: "#/components/parameters/progress"
      responses:
        "200": { $ref: "#/components/responses/Deployed" }
        default: { $ref: "#/components/responses/Problem" }
  /v1/groups/{group}/deployments:
    parameters:
      - $ref: "#/components/parameters/group"
    get:
      operationId: listDeployments
      summary: List the latest deployments, including the one in progress
      parameters:
        - { name: last, in: query, description: "The maximum number of deployments", schema: { type: integer, default: 20 } }
      responses:
        "200":
          description: The deployments, oldest first. A dry run is listed only while it is in progress
          content:
            application/json:
              schema:
                type: object
                required: [deployments]
                additionalProperties: false
                properties:
                  deployments: { type: array, items: { $ref: "#/components/schemas/Deployment" } }
        default: { $ref: "#/components/responses/Problem" }
  /v1/health:
    get:
      operationId: getHealth
      summary: List this node's problems. The status is 200 even if the node is not healthy
      responses:
        "200":
          description: The problems, the most severe one first, and what follows from them
          content:
            application/json:
              schema: { $ref: "#/components/schemas/Health" }
        default: { $ref: "#/components/responses/Problem" }
  /v1/modules:
    get:
      operationId: listModules
      summary: List the protocols and transports that this node supports
      responses:
        "200":
          description: The names to use in a stack change
          content:
            application/json:
              schema:
                type: object
                required: [protocols, transports]
                additionalProperties: false
                properties:
                  protocols: { type: array, items: { type: string } }
                  transports: { type: array, items: { type: string } }
                  modules: { type: array, items: { $ref: "#/components/schemas/Texts" }, description: "The kind, type, bundle and version of each" }
        default: { $ref: "#/components/responses/Problem" }
  /v1/extensions:
    get:
      operationId: listExtensions
      summary: List what bundles have added to this node, for the console and the command line. Provisional
      responses:
        "200":
          description: The extensions that the node uses, sorted by name
          content:
            application/json:
              schema:
                type: object
                required: [extensions]
                additionalProperties: false
                properties:
                  extensions:
                    type: array
                    items:
                      type: object
                      required: [name, commands, lists, consoleScript]
                      additionalProperties: false
                      properties:
                        name: { type: string }
                        commands: { type: array, items: { type: object }, description: The commands that a client can run without code of the extension }
                        lists: { type: array, items: { type: object }, description: "The name, title and columns of each list of the inventory" }
                        consoleScript: { type: boolean, description: Whether /console/extension-NAME.js exists }
        default: { $ref: "#/components/responses/Problem" }
  /v1/groups/{group}/statistics:
    parameters:
      - $ref: "#/components/parameters/group"
    get:
      operationId: getStatistics
      summary: Get this node's statistics for the group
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
      summary: Stream the group's status once a second
      description: >
        Server-Sent Events with counters, not messages, at the same rate under any load.
        The first event includes the whole history, and up to two minutes of earlier rates if another client was watching.
      responses:
        "200":
          description: An endless stream of one pulse per second
          content:
            text/event-stream:
              schema: { $ref: "#/components/schemas/Pulse" }
        default: { $ref: "#/components/responses/Problem" }
  /v1/groups/{group}/pulse/latest:
    parameters:
      - $ref: "#/components/parameters/group"
    get:
      operationId: getPulse
      summary: Read the group's latest pulse, without a stream
      description: The console asks for this once a second.
      parameters:
        - { name: after, in: query, description: "The cursor of the previous pulse. Without it, or after a restart of the node, the response is a first pulse", schema: { type: string } }
      responses:
        "200":
          description: A pulse that is less than a second old
          content:
            application/json:
              schema: { $ref: "#/components/schemas/Pulse" }
        default: { $ref: "#/components/responses/Problem" }
  /v1/groups/{group}/history:
    parameters:
      - $ref: "#/components/parameters/group"
    get:
      operationId: getHistory
      summary: List views, stack changes and suspicions since this node joined
      parameters:
        - name: after
          in: query
          description: Return only events after the one with this id
          schema: { type: integer, default: 0 }
      responses:
        "200":
          description: The last 500 events, oldest first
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
      summary: List recently delivered messages
      description: >
        The node records messages only on demand. The first request waits up to a second for messages, and recording continues for 30 seconds
        after the last request. In a busy group, recording stops when a page is full. To receive every message, use the event stream.
      parameters:
        - name: limit
          in: query
          schema: { type: integer, minimum: 1, maximum: 500, default: 100 }
      responses:
        "200":
          description: The first 256 bytes of each message, newest first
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
      description: A token from the node's credentials file. By default, only the node's own user can omit it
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
    service:
      name: service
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
      description: The row's key. Percent-encode all bytes other than letters and digits
      schema: { type: string }
    read:
      name: read
      in: query
      description: >
        A linearizable read sees every write that any member acknowledged before the request. A local read returns immediately, but may be stale.
      schema: { enum: [linearizable, local], default: linearizable }
    dryRun:
      name: dryRun
      in: query
      description: Resolve the bundles at every member, but change nothing
      schema: { type: boolean, default: false }
    startTimeout:
      name: timeoutMillis
      in: query
      description: How long each member may take to start the feature and become healthy
      schema: { type: integer, minimum: 1, maximum: 3600000, default: 60000 }
    progress:
      name: progress
      in: query
      description: Stream the progress as application/x-ndjson
      schema: { type: boolean, default: false }
  responses:
    Deployed:
      description: >
        The deployment has ended. It may have been rolled back, so check succeeded. With progress=true, the response has one JSON object on each line,
        and the last one is the deployment or a problem.
      content:
        application/json:
          schema: { $ref: "#/components/schemas/Deployment" }
        application/x-ndjson:
          schema:
            oneOf:
              - type: object
                required: [progress]
                additionalProperties: false
                properties:
                  progress: { type: string, description: "A line for people. An empty one only keeps the connection alive" }
              - $ref: "#/components/schemas/Deployment"
              - $ref: "#/components/schemas/Problem"
    Acked:
      description: The operation is in the log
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
      description: The write is in the log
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
      description: An error
      content:
        application/problem+json:
          schema: { $ref: "#/components/schemas/Problem" }
  schemas:
    Health:
      type: object
      required: [live, ready, healthy, problems]
      additionalProperties: false
      properties:
        live: { type: boolean }
        ready: { type: boolean }
        healthy: { type: boolean }
        problems:
          type: array
          items:
            type: object
            required: [code, subject, severity, message]
            additionalProperties: false
            properties:
              code: { type: string }
              subject: { type: string, description: "The group, file, bundle or component" }
              severity: { type: string, enum: [NOT_LIVE, NOT_READY, DEGRADED, NOTICE] }
              message: { type: string }
    Group:
      type: object
      required: [name, state, why, healthy, failureTolerance, conditions, rescueFiles, self, incarnation, epoch, stack, security]
      additionalProperties: false
      properties:
        name: { type: string }
        state: { $ref: "#/components/schemas/State" }
        why: { type: string, description: "The reason for the state, for people; may be empty" }
        healthy: { type: boolean, description: "Whether this node is active, and has nothing to report" }
        failureTolerance: { type: integer, description: "How many more machines may fail at once before the group blocks" }
        conditions: { type: array, items: { type: string }, description: "The kinds of this node's conditions, such as VOTER_MISSING, the most urgent one first" }
        rescueFiles: { type: array, items: { type: string }, description: "Names of files in this node's data directory with state that the group may lack" }
        self: { type: string, description: "The name of this node" }
        incarnation: { $ref: "#/components/schemas/Hex" }
        epoch: { type: integer, description: "Increases with each stack change" }
        stack: { $ref: "#/components/schemas/Stack" }
        security: { $ref: "#/components/schemas/SecurityLevel" }
        view: { $ref: "#/components/schemas/View" }
    SecurityLevel:
      enum: [none, authenticated, encrypted]
    State:
      enum: [JOINING, ACTIVE, BLOCKED, LEFT]
    AgreementKind:
      enum: [max-map, midpoint, average, custom]
    AgreementValue:
      description: A number, or an object of integers for a max-map
      oneOf:
        - type: number
        - type: object
          additionalProperties: { type: integer }
    Agreement:
      type: object
      required: [name, kind, epsilon, settled, detail]
      additionalProperties: false
      properties:
        name: { type: string }
        kind: { $ref: "#/components/schemas/AgreementKind" }
        function: { type: string }
        epsilon: { type: number }
        value: { $ref: "#/components/schemas/AgreementValue", description: "Absent until the first proposal, as are spread, contributors and version" }
        spread: { type: number, description: "How far apart the members' values are" }
        contributors: { type: integer, description: "The number of members whose proposals count" }
        version: { $ref: "#/components/schemas/Hex", description: "Members with the same version have the same value" }
        settled: { type: boolean, description: "Whether the log confirms that all members have this value" }
        settledAt: { $ref: "#/components/schemas/Receipt" }
        frozen:
          type: object
          required: [value, receipt]
          additionalProperties: false
          description: The most recently committed value
          properties:
            value: { $ref: "#/components/schemas/AgreementValue" }
            receipt: { $ref: "#/components/schemas/Receipt" }
        detail: { type: string, description: "Why this node can't make progress, for people; empty if it can" }
    Job:
      type: object
      required: [id, state, why, command, place, submitted]
      additionalProperties: false
      properties:
        id: { type: string }
        state: { enum: [QUEUED, RUNNING, SUCCEEDED, FAILED, CANCELLED, LOST, SKIPPED] }
        why: { type: string, description: "The reason for the state, for people; may be empty" }
        command: { type: array, items: { type: string } }
        place: { type: integer, description: "The position in the queue, which distinguishes jobs that reuse an id" }
        submitted: { type: string, format: date-time }
        attempts: { type: integer, description: "How many attempts are allowed" }
        after: { type: array, items: { type: string } }
        member: { type: string, description: "The member that runs or last ran the job. Absent until the job starts, as are attempt, token and started" }
        attempt: { type: integer }
        token: { type: integer, description: "The attempt's fencing token, which is greater than those of earlier attempts" }
        started: { type: string, format: date-time }
        ended: { type: string, format: date-time }
        exitCode: { type: integer, description: "Present if the command exited on its own" }
        ranks: { type: integer }
        slots: { type: object, additionalProperties: { type: integer }, description: "The number of ranks on each member, in the last attempt" }
        checkpoint: { type: string, description: "The pattern of its checkpoints. Absent if it has none, as are copies and checkpoints" }
        copies: { type: integer, description: "How many copies are required" }
        checkpoints:
          type: array
          description: The last two committed checkpoints, the newest first. Only GET requests list them
          items: { $ref: "#/components/schemas/JobArchive" }
        files:
          type: array
          description: Its result or, until it has a later archive, its input. Only GET requests list them
          items: { $ref: "#/components/schemas/JobArchive" }
    JobArchive:
      type: object
      required: [name, attempt, bytes, sha256, written, holders]
      additionalProperties: false
      properties:
        name: { type: string, description: "The file that has caused a checkpoint; otherwise 'input' or 'result'" }
        attempt: { type: integer, description: "0 for the input" }
        bytes: { type: integer }
        sha256: { $ref: "#/components/schemas/Hex" }
        written: { type: string, format: date-time }
        holders: { type: array, items: { type: string }, description: "The current members that have a copy" }
    Hex:
      type: string
      pattern: "^[0-9a-f]+$"
    View:
      type: object
      required: [number, index, timeline, policy, members]
      additionalProperties: false
      properties:
        number: { type: integer }
        index: { type: integer, description: "The view's index in the log" }
        timeline: { $ref: "#/components/schemas/Hex", description: "Identifies the unbroken history that the view belongs to" }
        policy: { enum: [MAJORITY, LAST_SURVIVOR, STATIC] }
        members:
          type: array
          description: The members' names, oldest first
          items: { type: string }
    Member:
      type: object
      required: [name, incarnation, ordinal, rank, addresses, properties]
      additionalProperties: false
      properties:
        name: { type: string }
        incarnation: { $ref: "#/components/schemas/Hex" }
        ordinal: { type: integer, description: "Older members have smaller ordinals" }
        rank: { type: integer, description: "The member's position in the view, starting at 0" }
        self: { type: boolean, description: "Whether this is the node that answers" }
        addresses: { $ref: "#/components/schemas/Texts" }
        properties: { $ref: "#/components/schemas/Texts" }
    Texts:
      type: object
      additionalProperties: { type: string }
    Stack:
      type: object
      required: [protocol, transport, settings]
      additionalProperties: false
      properties:
        protocol: { type: string }
        transport: { type: string }
        settings: { $ref: "#/components/schemas/Texts" }
    Versions:
      type: object
      required: [modules]
      additionalProperties: false
      properties:
        modules:
          type: array
          items:
            type: object
            required: [module, level, installed]
            additionalProperties: false
            properties:
              module: { type: string, description: "The name of a model, or host" }
              level: { type: integer, description: "The group's level; -1 for a model that is not enabled yet" }
              installed: { type: integer, description: "The highest level that this node supports" }
    Voters:
      type: object
      required: [nodes, failureTolerance]
      additionalProperties: false
      properties:
        failureTolerance: { type: integer, description: "How many more machines may fail before the group blocks" }
        nodes:
          type: array
          items:
            type: object
            required: [name, role, state]
            additionalProperties: false
            properties:
              name: { type: string }
              role: { enum: [voter, learner] }
              state: { enum: [leader, follower, missing, unknown], description: "missing for a voter that is not in the view, or whose log is not on disk. unknown unless this node is active" }
              disk: { $ref: "#/components/schemas/Hex" }
    StackProposal:
      type: object
      required: [protocol]
      additionalProperties: false
      properties:
        protocol: { type: string, description: "For example ring or quorum" }
        transport: { type: string, description: "Defaults to the current transport" }
        settings: { $ref: "#/components/schemas/Texts", description: "The protocol's settings. Omitted settings return to their defaults" }
    Receipt:
      type: object
      description: A position in the log. Later operations have greater receipts.
      required: [epoch, index]
      additionalProperties: false
      properties:
        epoch: { type: integer }
        index: { type: integer }
    ConfigurationVersion:
      type: object
      required: [pid, version, state]
      additionalProperties: false
      properties:
        pid: { type: string }
        version: { type: integer }
        state: { type: string, enum: [present, deleted] }
        member: { type: string, description: "The member that has stored the version" }
        applied: { type: boolean, description: "In the list: whether this node has applied the version" }
        local: { type: array, items: { type: string }, description: "In the list: the keys that stay at this node" }
        changed: { type: array, items: { type: string }, description: "In the history: the keys that differ from the previous kept version" }
        values:
          type: array
          items:
            type: object
            required: [key, type, value]
            additionalProperties: false
            properties:
              key: { type: string }
              type: { type: string, examples: [String, "int[]", "Collection<Long>"] }
              value: { type: string }
    StandbyService:
      type: object
      required: [service, state, ready, failed]
      additionalProperties: false
      properties:
        service: { type: string }
        state: { enum: [starting, active, stopping, down] }
        holder: { type: string }
        token: { type: string, description: "The holder's fencing token, in decimal digits" }
        address: { type: string, description: "Empty if the service has no address" }
        ready: { type: array, items: { type: string }, description: "The candidates that can take over" }
        failed: { type: object, additionalProperties: { type: string }, description: "The candidates that are backing off, with the reasons" }
    Token:
      type: string
      description: A fencing token, as two numbers with a colon between them. Later holders have a greater second number
      pattern: "^[0-9]+:[0-9]+$"
    NumberType:
      enum: [long, byte, short, int, float, double]
      default: long
    Number:
      description: A number. Clients may send it as a string to avoid losing precision. NaN and infinite values are always strings
      type: [number, string]
    Decision:
      enum: [COMMITTED, ROLLED_BACK, EXPIRED]
    Row:
      type: object
      required: [revision]
      additionalProperties: false
      properties:
        key: { type: string, description: "The key, if it is valid UTF-8" }
        keyBase64: { type: string, description: "The key, if it is not valid UTF-8" }
        revision: { type: integer, description: "The revision of the last write to this row" }
        text: { type: string, description: "The value, if it is valid UTF-8" }
        base64: { type: string, description: "The value, if it is not valid UTF-8" }
    Step:
      type: object
      required: [do, table]
      additionalProperties: false
      properties:
        do: { enum: [ifRevision, ifAbsent, ifValue, put, delete, deletePrefix, add, get] }
        table: { type: string }
        key: { type: string }
        keyBase64: { type: string, description: Instead of key }
        text: { type: string, description: "The value, for put and ifValue" }
        base64: { type: string, description: Instead of text }
        revision: { type: integer, description: "The expected revision, for ifRevision" }
        timeToLiveMillis: { type: integer, description: "The row's time to live, for put" }
        delta: { type: integer, description: "The amount, for add. The row must hold a decimal number, or the eight bytes that add writes to a missing row" }
        least: { type: integer, description: "The minimum sum, for add. The transaction fails if the sum is smaller" }
    Event:
      type: object
      required: [type, receipt]
      properties:
        type:
          enum: [begin, view, message, stack, state, quiet, compacted]
          description: >
            begin: the group's state at the start of the stream. view: a view was installed. message: a message was delivered. stack: a new epoch began.
            state: this node's state changed. quiet: there were no events for ten seconds. compacted: events are missing here.
        receipt: { $ref: "#/components/schemas/Receipt" }
        group: { $ref: "#/components/schemas/Group", description: "For begin events" }
        number: { type: integer, description: "For view events, as are index, timeline, policy and members" }
        index: { type: integer }
        timeline: { $ref: "#/components/schemas/Hex" }
        policy: { type: string }
        members: { type: array, items: { type: string } }
        joined: { type: array, items: { type: string }, description: "For view events, the new members" }
        left: { type: array, items: { type: string }, description: "For view events, the members that left" }
        history:
          type: object
          description: For view events, the head of this node's change history. Members with the same count have the same hash.
          required: [count, hash]
          additionalProperties: false
          properties:
            count: { type: integer }
            hash: { $ref: "#/components/schemas/Hex" }
        id: { type: string, description: "For message events, the id that the submitter chose" }
        view: { type: integer, description: "For message events, the number of the view in which the message was delivered" }
        sender: { type: string, description: "For message events" }
        level: { enum: [BEST_EFFORT, RELIABLE, ATOMIC], description: "For message events" }
        sha256: { $ref: "#/components/schemas/Hex", description: "For message events, the hash of the payload" }
        text: { type: string, description: "For message events, the payload if it is valid UTF-8" }
        base64: { type: string, description: "For message events, the payload if it is not valid UTF-8" }
        stack: { $ref: "#/components/schemas/Stack", description: "For stack events" }
        state: { $ref: "#/components/schemas/State", description: "For state events" }
        why: { type: string, description: "For state events" }
        detail: { type: string, description: "For compacted events" }
    Pulse:
      type: object
      required: [rates, group, events]
      additionalProperties: false
      properties:
        before: { type: array, items: { $ref: "#/components/schemas/Rates" }, description: "Earlier rates, oldest first. Only in the first pulse" }
        rates: { $ref: "#/components/schemas/Rates" }
        group:
          type: object
          description: The group as in getGroup, with the names of its models, and its members as in listMembers with their statistics
          required: [name, state, why, healthy, failureTolerance, self, epoch, stack, models, members]
          properties:
            models: { type: array, items: { type: string } }
            members: { type: array, items: { $ref: "#/components/schemas/Fellow" } }
        events: { type: array, items: { $ref: "#/components/schemas/Happening" }, description: "The events since the previous pulse; in the first pulse, the whole history" }
        cursor: { type: string, description: "Only in getPulse: the value of 'after' for the next request" }
    Rates:
      type: object
      required: [time, entries, bytes, read, delivery]
      additionalProperties: false
      properties:
        time: { $ref: "#/components/schemas/Time" }
        entries: { type: integer, description: "Entries delivered on this node per second" }
        bytes: { type: integer, description: "Bytes delivered on this node per second" }
        read:
          type: object
          description: The latency of this node's probe reads, which are linearizable; empty if none completed, or the group is not active
          properties: { medianMicros: { type: integer }, maxMicros: { type: integer } }
        delivery:
          type: object
          description: The time from submission to delivery on this node; empty if there were no submissions
          properties: { medianMicros: { type: integer }, p99Micros: { type: integer } }
    Feature:
      type: object
      required: [name, id, version, where, bundleCount]
      additionalProperties: false
      properties:
        name: { type: string }
        id: { type: string, description: "groupId:artifactId:version" }
        version: { type: string }
        where: { type: string, description: "The condition that selects the members; empty for all" }
        bundleCount: { type: integer }
        bundles:
          type: array
          description: Not in lists
          items:
            type: object
            required: [id, sha256, sizeBytes]
            additionalProperties: false
            properties: { id: { type: string }, sha256: { type: string }, sizeBytes: { type: integer } }
        problems: { $ref: "#/components/schemas/FeatureProblems" }
        document: { type: string, description: "The feature's JSON. Not in lists, and only for a token with the role operate, because it may contain passwords" }
    FeatureProblems:
      type: array
      description: The members that can't run the group's features
      items:
        type: object
        required: [member, problem]
        additionalProperties: false
        properties: { member: { type: string }, problem: { type: string } }
    Deployment:
      type: object
      required: [id, time, action, feature, submitter, dryRun, phase, transferredBytes, totalBytes, succeeded, reason, members]
      additionalProperties: false
      properties:
        id: { type: integer, description: "The index of the log entry that began it" }
        time: { type: string, format: date-time, description: "By the submitter's clock" }
        action: { enum: [INSTALL, UPDATE, REMOVE, RESTORE] }
        feature: { type: string, description: "The feature's ID; for RESTORE, the names of the features" }
        submitter: { type: string, description: "The member that submitted it" }
        dryRun: { type: boolean }
        phase: { enum: [TRANSFERRING, INSTALLING, STARTING, COMMITTING, ROLLING_BACK, COMMITTED, ROLLED_BACK], description: "The last two are final. A dry run always ends with ROLLED_BACK" }
        transferredBytes: { type: integer }
        totalBytes: { type: integer, description: "The size of the jars that the group lacked" }
        succeeded: { type: boolean, description: "Whether it was committed or, for a dry run, resolved at all members" }
        reason: { type: string, description: "Why it failed; otherwise empty" }
        members:
          type: array
          items:
            type: object
            required: [member, step, problem]
            additionalProperties: false
            properties:
              member: { type: string }
              step: { enum: [WAITING, INSTALLED, STARTING, HEALTHY, FAILED, LEFT] }
              problem: { type: string }
        summary: { type: string, description: "The result in one line, for people. Not in lists" }
    Fellow:
      type: object
      required: [name, self, role, linkTo, linkFrom, suspected]
      properties:
        name: { type: string }
        self: { type: boolean, description: "Whether the member is this node" }
        role: { enum: [member, sequencer, leader] }
        linkTo: { type: boolean, description: "Whether the link from this node to the member is up" }
        linkFrom: { type: boolean }
        suspected: { type: boolean, description: "Whether this node suspects the member" }
        roundTripMicros: { type: integer }
        inFlightBytes: { type: integer, description: "Bytes that the member has submitted but not yet delivered" }
        behind: { type: integer, description: "The number of entries by which the member lags behind another member" }
        callbackBytes: { type: integer, description: "Bytes waiting for the member's listeners" }
        pauses: { type: integer, description: "The number of stack changes that the member has seen" }
        lastPauseMicros: { type: integer, description: "How long the last stack change paused the member's deliveries" }
    Happening:
      type: object
      required: [id, time, type]
      properties:
        id: { type: integer }
        time: { $ref: "#/components/schemas/Time" }
        type: { enum: [view, stack, state, suspicion, divergence] }
        joined: { type: array, items: { type: string }, description: "For view events" }
        left:
          type: object
          description: "For view events, the members that left, with the reason as in the statistic member.NAME.left. It is also unknown if this node was out of the group at the time"
          additionalProperties: { enum: [left, died, silent, excluded, ejected, rejoined, unknown] }
        member: { type: string, description: "For suspicion events" }
        suspected: { type: boolean, description: "For suspicion events. False if the member has responded again" }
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
        type: { type: string, description: "urn:consort:problem: followed by a word that identifies the error" }
        title: { type: string }
        status: { type: integer }
        detail: { type: string, description: "What happened, why, and what to do, for people" }
        outcome:
          enum: [rejected, unknown]
          description: For requests that change something. rejected means certainly not done, so a retry is safe. unknown means possibly done, now or later.
        reason: { type: string, description: "For rejected requests: BUSY, BLOCKED, TOO_LARGE, NOT_A_MEMBER, NO_SUCH_TARGET, REFUSED, or a model's error code, such as CONFLICT" }
        id: { type: string, description: "The id of a service call, with which it can be repeated" }
        exception: { type: string, description: "With status 422: the class of the exception that the service has thrown" }
        nearest: { type: string, description: "The closest known name" }
        field: { type: string }
        parameter: { type: string }
