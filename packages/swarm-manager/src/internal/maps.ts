export function addTo<K, V>(sets: Map<K, Set<V>>, key: K, value: V): void {
  sets.getOrInsertComputed(key, () => new Set()).add(value);
}

/** Removes a value from the key's set, and deletes the key if the set becomes empty. */
export function deleteFrom<K, V>(sets: Map<K, Set<V>>, key: K, value: V): void {
  const set = sets.get(key);
  if (set?.delete(value) === true && set.size === 0) sets.delete(key);
}

/** Changes the count of a key. A key whose count is 0 is removed. */
export function addCount<K>(counts: Map<K, number>, key: K, change: number): void {
  const count = (counts.get(key) ?? 0) + change;
  if (count === 0) counts.delete(key);
  else counts.set(key, count);
}
