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
