package io.flotilla.broker.request;

import io.flotilla.broker.clients.ConnectionUsage;
import io.flotilla.broker.env.ClientLoop;
import io.flotilla.broker.env.EventLoop;
import io.flotilla.broker.security.Groups;
import io.flotilla.broker.security.Principal;
import io.flotilla.broker.security.acl.Permissions;
import io.flotilla.broker.security.acl.Requester;
import io.flotilla.broker.security.audit.AuditEvent;
import io.flotilla.wire.frame.ApiKey;
import io.flotilla.wire.frame.ToolClientIds;

/**
 * Who asks, and how.
 *
 * @param loop the event loop on which the handler is called: the connection's, unless the request is large. Each API's tasks are a kind
 * @param apiVersion version of the request, and of the response
 * @param clientId as the client calls itself; may be null
 * @param clientSoftware the name that the client gave in ApiVersions; empty if it gave none, or the request was forwarded
 * @param clientAddress the client's address without port, e.g. {@code 127.0.0.1}
 * @param connectionId unique among this broker's connections since it started
 * @param waitedMs how long the request has waited for its turn
 * @param forwarded true when another broker passed the request on
 * @param listener the name of the listener that the client connected to; empty if another broker sent the request
 * @param principal who sent the request; for a forwarded one, the client
 * @param groups the principal's, by its latest token
 * @param permissions what the principal may do; the dispatcher narrows them before a handler runs
 * @param maxFetchBytes the most bytes of records that the broker has memory for in the response, apart from its first batch;
 *     it changes while a fetch waits
 * @param usage counts what a produce or fetch transfers, before its response is complete
 */
public record RequestContext(
        ClientLoop loop,
        short apiVersion,
        String clientId,
        String clientSoftware,
        String clientAddress,
        long connectionId,
        int waitedMs,
        boolean forwarded,
        String listener,
        Principal principal,
        Groups groups,
        Permissions permissions,
        FetchMemory maxFetchBytes,
        ConnectionUsage usage) {

    /** The context of a request that came through no listener for clients, from an anonymous sender. */
    public RequestContext(
            EventLoop loop,
            short apiVersion,
            String clientId,
            String clientAddress,
            long connectionId,
            int waitedMs,
            boolean forwarded) {
        this(
                loop.forClients(RequestContext.class),
                apiVersion,
                clientId,
                "",
                clientAddress,
                connectionId,
                waitedMs,
                forwarded,
                "",
                Principal.ANONYMOUS,
                Groups.NONE,
                Permissions.ALL,
                () -> Integer.MAX_VALUE,
                ConnectionUsage.NONE);
    }

    /** Returns this context with another sender, who is in no group. */
    public RequestContext from(Principal sender) {
        return from(sender, Groups.NONE);
    }

    RequestContext from(Principal sender, Groups memberships) {
        return new RequestContext(
                loop,
                apiVersion,
                clientId,
                clientSoftware,
                clientAddress,
                connectionId,
                waitedMs,
                forwarded,
                listener,
                sender,
                memberships,
                permissions,
                maxFetchBytes,
                usage);
    }

    /** The sender, as the audit log names it. */
    public AuditEvent.Caller caller(ApiKey api) {
        return new AuditEvent.Caller(principal, groups, host(), clientId, api.title());
    }

    /** Whether the client id is that of Flotilla's commands or console. Any client may claim it. */
    public boolean isFromOwnTool() {
        return ToolClientIds.COMMANDS.equals(clientId) || ToolClientIds.CONSOLE.equals(clientId);
    }

    /** Whether the client id is that of such a tool, or the default of Kafka's admin client, which Kafka's tools keep. */
    public boolean isFromTool() {
        return clientId != null && (clientId.startsWith("flotilla") || clientId.startsWith("adminclient"));
    }

    /** Whether the client says that it is Kafka's own library. Any client may claim it. */
    public boolean isFromJavaClient() {
        return clientSoftware.equals("apache-kafka-java");
    }

    /** The sender, as ACLs match it. */
    public Requester requester() {
        return new Requester(principal, groups, host());
    }

    /** The client's address as ACLs write it: IPv6 without brackets. */
    String host() {
        return clientAddress.startsWith("[") ? clientAddress.substring(1, clientAddress.length() - 1) : clientAddress;
    }

    RequestContext with(Permissions narrowed) {
        return new RequestContext(
                loop,
                apiVersion,
                clientId,
                clientSoftware,
                clientAddress,
                connectionId,
                waitedMs,
                forwarded,
                listener,
                principal,
                groups,
                narrowed,
                maxFetchBytes,
                usage);
    }
}
