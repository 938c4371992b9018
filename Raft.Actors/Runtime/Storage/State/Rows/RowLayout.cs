namespace Raft.Actors.Storage.State;

/// <summary>A table of rows in SQLite. Its number and its name are stored.</summary>
/// <param name="Number">Its place in the <see cref="RowLayout"/>.</param>
/// <param name="Name">Its name in SQL.</param>
/// <param name="HasNames">Whether its keys have a name before their number.</param>
/// <param name="HasLargeValues">Whether it keeps those apart: see <see cref="LargeValues"/>.</param>
internal sealed record RowTable(byte Number, string Name, bool HasNames, bool HasLargeValues = false)
{
    /// <summary>The SQL that selects one row.</summary>
    public string KeyCondition => HasNames ? "name = ?4 AND number = ?1" : "number = ?1";

    public override string ToString() => Name;
}

/// <summary>The tables of one kind of state machine.</summary>
/// <param name="Name">The kind, for messages.</param>
/// <param name="FilePrefix">The beginning of its files' names.</param>
/// <param name="Tables">All tables, in the order of images.</param>
/// <param name="MaxFieldBytes">The size above which a name or a value in an image must be damage.</param>
internal sealed record RowLayout(string Name, string FilePrefix, IReadOnlyList<RowTable> Tables, int MaxFieldBytes);

/// <summary>A state without its rows. Its default value is that of an empty state.</summary>
internal interface IRowHead<TSelf>
    where TSelf : struct, IRowHead<TSelf>
{
    static abstract RowLayout Layout { get; }

    /// <summary>The size and the hash of all rows.</summary>
    RowSum Rows { get; set; }

    /// <exception cref="InvalidDataException">The bytes are from another kind of state machine.</exception>
    static abstract TSelf Read(BinaryReader reader);

    void WriteTo(BinaryWriter writer);

    /// <summary>This head after a <see cref="RowWriter.Correction"/>.</summary>
    TSelf CorrectedBy(RowSum correction);
}
