# The groups without members that one broker coordinates. Lists those that ListGroups would, unless their last use is unknown.
api 32096 ListIdleGroups versions 0 flexible 0+ forCommands
request
response
  errorCode      int16
  groups         []Group
    groupId      string
    idleMs       int64    # since the last commit, or since the last member left if that is later
    copied       bool tag 0   # a mirror link has copied all its offsets, and this cluster has not used it
