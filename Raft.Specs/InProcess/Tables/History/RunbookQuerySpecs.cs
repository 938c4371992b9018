using System.Text.Json;
using Microsoft.Data.Sqlite;
using Raft.Specs.Rules.Docs;
using Raft.Specs.Tools.Fixtures;

namespace Raft.Specs.InProcess.Tables.History;

/// <summary>The runbook's query for the rows that undo leaves, on random histories and beside a plain model.</summary>
public sealed class RunbookQuerySpecs : IDisposable
{
    // The end of the mistake is 14:05, which belongs to it.
    private const string During = "2027-01-31 14:05:00.000Z", Later = "2027-01-31 14:05:00.250Z";

    private const string Undo = "correction by ana: undo of incident 12";

    private readonly HashSet<string> _doubtful = [];
    private readonly SqliteConnection _export = new("Data Source=:memory:");
    private readonly Dictionary<(int Shard, int Key), Order?> _stored = [], _right = [];
    private int _position;

    public void Dispose() => _export.Dispose();

    [Fact]
    public void Each_order_gets_its_last_right_price_and_keeps_all_other_work()
    {
        _export.Open();
        Sql("""
            CREATE TABLE _changes (time, shard, position, command, table_name, key_json, before, after, version);
            CREATE TABLE _export (shard, position, history, version);
            INSERT INTO _export VALUES (1, 0, 'h1', 2), (2, 0, 'h2', 2)
            """);
        for (var seed = 0; seed < 2000; seed++)
            Live((1 + (seed % 2), seed / 2), new Random(seed));
        var query = File.ReadAllText(Path.Combine(Repository.Root, "Raft.Actors", "samples", "Tools", "rest.sql"));
        var list = Document.At("Raft.Actors/docs/runbook.md").Text.Split("```sql")[1].Split("```")[0];

        var lines = Sql(query).ConvertAll(line => JsonElement.Parse(line));

        Assert.InRange(lines.Count, 200, 1800);
        foreach (var line in lines)
        {
            var row = line.GetProperty("rows")[0];
            var key = (line.GetProperty("shard").GetInt32(), row.GetProperty("key").GetInt32());
            Assert.Equal(_stored[key], row.GetProperty("before").Deserialize<Order>());
            Assert.Equal(1, line.GetProperty("version").GetInt32());    // that of the change, and not of the export
            Write(key, Undo, Later, row.GetProperty("after").Deserialize<Order>());
        }

        Assert.Equal(_right, _stored);
        Assert.Empty(Sql(query));
        Assert.Equal(_doubtful, Sql(query.Split("SELECT json_object")[0] + list).ToHashSet());
    }

    private void Live((int Shard, int Key) key, Random random)
    {
        _stored[key] = _right[key] = new(10.50m, 0);
        var (undoable, isDamaged) = (new Stack<Order?>(), false);
        for (var step = 1; step <= 6; step++)
        {
            var (now, isLate) = (_stored[key], step > 4);
            if (!isLate && now is not null && random.Next(3) > 0)
            {
                undoable.Push(now);
                isDamaged = true;
                var factor = random.Next(-1, 4);
                Write(key, "reprice", During, factor == 3 ? null : now with { Net = factor * now.Net });
            }
            else if (random.Next(2) == 0)
            {
                undoable.Clear();
                if (WorkOn(key, random, step, isLate) && isDamaged)
                    _doubtful.Add($"{key.Key} in shard {key.Shard}");
            }
        }

        // Step 2 has taken back some of the commands that no other write follows.
        while (undoable.TryPop(out var earlier) && random.Next(3) > 0)
            Write(key, Undo, Later, earlier);
    }

    /// <summary>Returns whether it has changed the price.</summary>
    private bool WorkOn((int, int) key, Random random, int step, bool isLate)
    {
        var (now, time) = (_stored[key], !isLate ? During : step == 5 ? Later : "");
        if (now is not null && random.Next(2) == 0)
        {
            _right[key] = _right[key]! with { Edits = step };

            // A client may send the price back with other decimal places.
            Write(key, "edit", time, new(decimal.Round(now.Net, 1), step));
            return false;
        }

        _right[key] = random.Next(4) == 0 ? null : new(100 + step, now?.Edits ?? 0);
        Write(key, isLate ? "reprice" : "correction by eve: incident 12", time, _right[key]);
        return true;
    }

    private void Write((int Shard, int Key) key, string command, string time, Order? next)
    {
        Sql($"""
            INSERT INTO _changes VALUES (nullif('{time}', ''), {key.Shard}, {++_position}, '{command}', 'orders',
                '{key.Key}', {TextOf(_stored[key])}, {TextOf(next)}, 1)
            """);
        _stored[key] = next;

        static string TextOf(Order? order) => order is null ? "NULL" : $"'{JsonSerializer.Serialize(order)}'";
    }

    private List<string> Sql(string text)
    {
        using var command = new SqliteCommand(text, _export);
        using var reader = command.ExecuteReader();
        return [.. reader.Cast<System.Data.IDataRecord>().Select(row => row.GetString(0))];
    }

    private sealed record Order(decimal Net, int Edits);
}
