/** Administration: settings, ACLs, users, quotas, moves, restores and the state of a cluster. */
package io.flotilla.client.admin;
