# What the brokers of one cluster say to each other. Kafka has no such APIs; ApiVersions does not name them.

# The first request on a link between two brokers, repeated while the link is up: who is calling, and is that fine?
api 32000 PeerHello versions 0 flexible 0+

request
  clusterId    string?       # null until the caller knows it
  nodeId       int32         # the caller's
  incarnation  int64         # of the caller's process: another one after each start
  calledId     int32         # whom the caller means to reach
  nonce        uuid  tag 0   # random: the caller has a shared secret, and asks for a challenge
  proof        bytes tag 1   # the caller's answer to the challenge
  session      int64 tag 2   # not 0: this connection is a lane of the link that was answered with this session
  lane         int16 tag 3   # the number of the caller's event loop that sends on the lane
  stamps       []Stamp tag 4 # the counters of the caller's log directories, once it has checked those in an answer
    directory  uuid
    run        int64
    count      int64
  addresses    []string tag 5 # with stamps: the caller's advertised listeners, as host:port
  voters       []Voter tag 6 # with stamps: the caller's controller.quorum.voters, unless it may be a copy
    nodeId     int32
    address    string        # host:port
  voterAddress string? = null tag 7    # the caller's own entry in its controller.quorum.voters
  directories  []uuid tag 8  # the ids of the caller's log directories, which a copy shares
  foundingId   string? = null tag 40   # see ClusterIdRecord; compared only if both brokers have one

response
  errorCode     int16
  errorMessage  string?
  nodeId        int32        # the answering broker's
  incarnation   int64
  highestFormat int16  = 1 tag 0   # the highest format version that the answering broker reads
  challenge     uuid  tag 1        # random: the caller is not accepted yet, and must call again with a proof
  proof         bytes tag 2        # the answering broker's, once the caller's was valid
  session       int64 tag 3        # names the link for its lanes; 0 from a broker that takes none
  stamps        []Stamp tag 4      # what the answering broker holds for the caller's log directories
    directory   uuid
    run         int64
    count       int64
  systemMs      int64 = -1 tag 30  # the answering broker's ClockReading; -1 from older releases
  steadyMs      int64 tag 31
  timeConfirmed bool  tag 32
  storedMs      int64 tag 33

# Opaque bytes, one-way: there is no response.
api 32001 PeerFrame versions 0 flexible 0+

request
  payload  records

response

# A client's request for another broker to answer, like Kafka's Envelope.
api 32002 Forward versions 0 flexible 0+

request
  clientId       string?
  clientAddress  string
  requestApiKey  int16
  requestVersion int16
  body           records     # the request without its header
  principal      string?  = null tag 0   # who sent it; null from brokers that know only anonymous clients
  groups         []string tag 1          # the principal's
  onBehalf       bool tag 2              # the broker made this request for the client, and has authorized and audited it
  groupsUnknown  bool tag 3              # the principal's token lists no groups. Releases up to 0.8.0 skip this

response
  errorCode  int16           # NOT_CONTROLLER: not answered, ask another broker
  body       records?        # the response without its header

# A call that goes around a broken link: a third broker passes it on unchanged.
api 32003 Relay versions 0 flexible 0+

request
  origin         int32
  target         int32
  session        int64       # 0 opens a session, and carries no call
  timeoutMs      int64
  requestApiKey  int16
  requestVersion int16
  body           records?    # the request without its header

response
  errorCode  int16
  session    int64           # the one that was opened
  body       records?        # the response without its header

# Every broker asks every other one each second for its verdict and its links.
api 32004 BrokerStatus versions 0 flexible 0+

request
  wantsReports   bool        # the caller misses this broker's leader announcements
  reportsVersion int64       # of the reports that the caller has

response
  errorCode      int16
  incarnation    int64
  startedMs      int64       # by the broker's wall clock
  problems       []Problem
    reason       string      # readers skip reasons that they do not know
    directory    string?
    detail       string
    recovering   bool
  links          []Link
    brokerId     int32
    up           bool        # heartbeats pass in both directions
    relayed      bool        # this broker's calls go through a third broker
    interruptions int32      # of the heartbeats, in the last minute
  reportsVersion int64
  reports        records?    # all that the broker has announced; null if unwanted or unchanged
