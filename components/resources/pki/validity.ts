/**
 * Validity of CAs: 10 years, as kubeadm's. Nothing renews them early. Once one has expired, the tls provider replaces its certificate and all that
 * it has signed, but a running cluster takes another CA only by a rotation, before that day (docs/operations/rotation.md).
 *
 * @see https://kubernetes.io/docs/tasks/administer-cluster/kubeadm/kubeadm-certs/
 */
export const CA_HOURS = 10 * 365 * 24;

/**
 * Validity of other certificates: 3 years, renewed by any `up` in the last 180 days. So most runs of `up` change no certificate, and with a run
 * at least every 180 days none expires (docs/design/security.md).
 */
export const LEAF = { validityPeriodHours: 3 * 365 * 24, earlyRenewalHours: 180 * 24 };
