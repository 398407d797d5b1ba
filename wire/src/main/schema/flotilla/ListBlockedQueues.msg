# The share partitions of one broker whose dead letters cannot be written, or wait for a redrive. Lists those that the sender may describe.
api 32063 ListBlockedQueues versions 0 flexible 0+ forCommands
request
  redriveOf      string tag 0   # a share group; needs DESCRIBE_CONFIGS on it
response
  errorCode      int16
  queues         []Queue
    groupId      string
    topic        string
    partition    int32
    cause        string
  kept           []Kept tag 0   # the built-in dead-letter topics led here that hold letters which no redrive has sent
    groupId      string
    topic        string         # the one that the jobs came from
    letters      int64
    rejected     bool tag 0     # they point to rejected jobs
  keepsHidden    bool tag 1     # that group has unsent letters here, in a built-in topic that the sender may not describe
