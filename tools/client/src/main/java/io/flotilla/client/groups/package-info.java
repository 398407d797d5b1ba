/** Describes groups, moves their offsets, and reads as a member. */
package io.flotilla.client.groups;
