package io.flotilla.sim.security;

import java.nio.file.Path;
import java.util.Map;

/** The same matrix, with each right allowed or denied only to a group in the client's token. */
final class GroupAuthorizationMatrixTest extends AuthorizationMatrixTest {
    @Override
    AclCluster newCluster(Path directory) throws Exception {
        return new AclCluster(Map.of(), new TokenIssuer(directory));
    }
}
