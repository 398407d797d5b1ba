/** Takes requests from connections to their handlers: logins, decoding, limits, quotas, forwarding and the order of responses. */
package io.flotilla.broker.dispatch;
