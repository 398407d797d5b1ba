# A broker vouches that a connection of its console acts for a browser at this address. Private to brokers, and sent only to one
# that has issued the ticket.
api 32038 SetClientAddress versions 0 flexible 0+
request
  ticket     uuid
  address    string   # an IP address without brackets
  user       string?  # whom the browser's certificate names; only on SSL listeners
response
  errorCode  int16    # INVALID_REQUEST: no connection holds the ticket, or its listener takes no user
