# A member of a streams group uploads the graph of its application's processors (KIP-1331).
# The coordinator stores the request as the value of key type 10000 in __consumer_offsets.
api 93 StreamsGroupTopologyDescriptionUpdate versions 0 flexible 0+

request
  groupId              string
  memberId             string
  topologyEpoch        int32
  topologyDescription  TopologyDescription
    subtopologies      []Subtopology
      subtopologyId    string
      nodes            []Node
        name           string
        nodeType       int8               # 1 source, 2 processor, 3 sink
        sourceTopics   []string
        sinkTopic      string?  = null    # null if the sink chooses a topic for each record
        stores         []string
        successors     []string
    globalStores       []GlobalStore
      source           Node
      processor        Node

response
  throttleTimeMs       int32
  errorCode            int16
  errorMessage         string?  = null
