# The memory pools of one broker that need an operator's attention.
api 32095 DescribeMemory versions 0 flexible 0+ forCommands
request
response
  errorCode      int16
  problems       []Problem
    pool         string   # or "direct", if the broker ran out of direct memory
    refusing     bool     # false: it may soon refuse
    stored       bool     # it holds groups or transactional ids, so it stays full until they are deleted or expire
    message      string   # without a full stop; names the broker and the largest holders
    remedy       string
    waiting      []string tag 0   # the partitions whose coordinators wait for heap, such as __consumer_offsets-7
  loadableBytes  int64 = -1 tag 0 # the heap that it has for further coordinators
  handovers      []Handover tag 1 # what other brokers would load if it stopped
    broker       int32
    bytes        int64
  stateTopics    []StateTopic tag 2 # one for each kind of coordinator. Brokers up to 0.8.0 leave it out
    name         string
    loadableBytes int64   # the heap that it has for further coordinators of this kind
    coordinators []Coordinator # those that it leads
      partition  int32
      bytes      int64    # the heap that the state takes; a lower bound unless it is loaded
      loaded     bool
      waiting    bool     # for heap
