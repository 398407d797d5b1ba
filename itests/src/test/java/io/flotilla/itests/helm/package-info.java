/**
 * Tests of the Helm chart, without Kubernetes: {@link io.flotilla.itests.helm.Chart} renders it with the real {@code helm}, and
 * {@link io.flotilla.itests.helm.Pods} runs the rendered pods in Linux namespaces.
 */
package io.flotilla.itests.helm;
