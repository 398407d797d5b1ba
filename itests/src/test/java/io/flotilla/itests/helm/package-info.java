/**
 * Tests of the Helm chart. {@link io.flotilla.itests.helm.Chart} renders it with the real {@code helm},
 * {@link io.flotilla.itests.helm.Pods} runs the rendered pods in Linux namespaces, and {@link io.flotilla.itests.helm.Kubernetes} is a
 * real control plane, with or without a real node.
 */
package io.flotilla.itests.helm;
