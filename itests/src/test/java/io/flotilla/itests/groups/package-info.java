/** Consumer, share and streams groups with real clients. */
package io.flotilla.itests.groups;
