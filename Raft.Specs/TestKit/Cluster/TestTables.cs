using Raft.Actors.Machines;

namespace Raft.Testing;

/// <summary>The tables of a <see cref="RaftTableMachine"/>, while a test seeds or reads them.</summary>
public sealed class TestTables
{
    private readonly TableEngine _engine;

    internal TestTables(TableEngine engine) => _engine = engine;

    /// <summary>Returns a table as the state machine's handlers have it. It works only during this call.</summary>
    /// <typeparam name="TKey">The type of its keys.</typeparam>
    /// <typeparam name="TRow">The type of its rows.</typeparam>
    /// <param name="name">Its stored name.</param>
    /// <exception cref="ArgumentException">The state machine declares no such table, or other types.</exception>
    public RaftTable<TKey, TRow> Table<TKey, TRow>(string name)
        where TKey : notnull
        where TRow : notnull
    {
        var all = _engine.Release.StoredAt(_engine.Schema.Newest).ToList();
        return new(all.Find(one => (one.Name, KeyOf(one), one.RowType) == (name, typeof(TKey), typeof(TRow)))
            ?? throw new ArgumentException(
                $"The state machine has no {Show(name, typeof(TKey), typeof(TRow))}. It has "
                + string.Join(", ", all.Select(one => Show(one.Name, KeyOf(one), one.RowType))), nameof(name)));

        static Type KeyOf(TableAccess table) => table.Shape.Parts[0].Source!;

        static string Show(string name, Type key, Type row) =>
            $"Table<{TypeNames.Show(key)}, {TypeNames.Show(row)}>(\"{name}\")";
    }
}
