/**
 * Shell text for every script that calls kubectl or kubeadm. By default each call spends 40 % of its CPU time on collecting the garbage of
 * its start. The limit keeps large lists from taking five times their size.
 */
export const LESS_GARBAGE_COLLECTION = "export GOGC=400 GOMEMLIMIT=1GiB";
