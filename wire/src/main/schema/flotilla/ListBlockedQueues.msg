# The share partitions of one broker whose dead letters cannot be written. Lists those that the sender may describe.
api 32063 ListBlockedQueues versions 0 flexible 0+ forCommands
request
response
  errorCode      int16
  queues         []Queue
    groupId      string
    topic        string
    partition    int32
    cause        string
