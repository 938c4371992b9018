-- Writes the corrections for the rows that raft undo has to leave, from an export with --changes-since. It is step 3 of
-- "A wrong command or release has damaged rows" in the runbook.
--
-- In this example, the command reprice has damaged the property Net of the table orders. If nobody has set an order's
-- price since, the query restores the price from before the mistake, and keeps all other values. It also brings back
-- the orders that a wrong command has deleted. To adapt it:
--
--   * Replace the table and the property, and name all wrong commands at once.
--   * Write the time at which the mistake has ended, in the same format.
--   * Write the reason that you gave to raft correct for the undo. The query ignores all corrections with that reason,
--     so use it for no others.
--
-- A later command that has kept the wrong price on purpose looks like any other edit, so that price is taken back too.
-- raft correct refuses to take back a change from before a migration.
WITH steps AS (
  SELECT *, (command IN ('reprice') AND julianday(time) <= julianday('2027-01-31T14:05Z')) IS TRUE AS is_wrong
  FROM _changes WHERE table_name = 'orders' AND command NOT LIKE '%: undo of incident 12'),
last_right AS (
  SELECT shard, key_json, max(position) AS since FROM steps
  WHERE NOT is_wrong AND (before ->> '$.Net' IS NOT after ->> '$.Net' OR after IS NULL)
  GROUP BY shard, key_json),
first_wrong AS (
  SELECT shard, key_json, min(position) AS began, version AS was, before -> '$.Net' AS net
  FROM steps LEFT JOIN last_right USING (shard, key_json)
  WHERE is_wrong AND position > coalesce(since, 0) GROUP BY shard, key_json),
latest AS (
  SELECT shard, key_json, max(position), before, after FROM _changes
  WHERE table_name = 'orders' AND coalesce(before, after) IS NOT NULL GROUP BY shard, key_json)
SELECT json_object('shard', shard, 'history', history, 'version', was, 'note', 'as before ' || began,
  'rows', json_array(json_object('table', 'orders', 'key', json(key_json),
    'before', json(after), 'after', json_set(coalesce(after, before), '$.Net', json(net)))))
FROM first_wrong JOIN latest USING (shard, key_json) JOIN _export USING (shard)
WHERE net IS NOT NULL AND net IS NOT after -> '$.Net';
