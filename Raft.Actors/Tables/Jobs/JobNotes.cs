using Raft.Actors.Storage.State;

namespace Raft.Actors.Machines;

/// <summary>
/// What a job has noted about rows, stored as an index of its own. The value of a note is the key of its row. Its name
/// is a round and the row's place in the range, or says that the job must leave the row out. A new round begins when
/// the order of the range changes, since places in different orders cannot be compared.
/// </summary>
/// <param name="rows">The transaction.</param>
/// <param name="order">The job.</param>
internal sealed class JobNotes(RowTransaction rows, JobOrder order)
{
    /// <summary>Ids from here on are those of no table and no index.</summary>
    private const long FirstId = 1L << 62;

    /// <summary>The round of the rows that are left out, behind all others.</summary>
    private const long Never = long.MaxValue;

    private bool? _hasExclusions;

    public long Id => FirstId | order.Id;

    /// <summary>The bytes that this object has added to the notes, less those that it has removed.</summary>
    public long Growth { get; private set; }

    public bool IsEmpty => !rows.WithPrefix(TableHead.Entries, Prefix).Any();

    private byte[] Prefix => field ??= KeyBytes.PrefixOf(Id);

    public void Add(ReadOnlyMemory<byte> key, long round, ReadOnlyMemory<byte> place, bool isDescending)
    {
        // No place begins with another, so their complements have the opposite order.
        var sorted = isDescending ? Array.ConvertAll(place.ToArray(), one => (byte)~one) : place;
        var note = NameOf(round, sorted).With(key.ToArray());
        rows.Put(note);
        Growth += note.Sum.Bytes;
    }

    public void Remove(Row note)
    {
        rows.Delete(note);
        Growth -= note.Sum.Bytes;
    }

    public void Exclude(ReadOnlyMemory<byte> key)
    {
        if (!Excludes(key))
            Add(key, Never, key, isDescending: false);
        _hasExclusions = true;
    }

    public bool Excludes(ReadOnlyMemory<byte> key) =>
        (_hasExclusions ??= rows.WithPrefix(TableHead.Entries, PrefixOf(Never)).Any())
        && rows.Find(NameOf(Never, key)) is not null;

    public bool IsOf(Row note, long round) => note.Name.Span.StartsWith(PrefixOf(round));

    /// <summary>
    /// The notes of earlier rounds, those of the present one, and the exclusions. It reads each kind when it comes to
    /// it, because the work on one adds notes of the next.
    /// </summary>
    /// <param name="name">The name of the note before the first, or nothing.</param>
    /// <param name="round">The present round.</param>
    public IEnumerable<Row> After(ReadOnlyMemory<byte> name, long round)
    {
        foreach (var end in new[] { PrefixOf(round), PrefixOf(Never), KeyBytes.After(Prefix) })
        {
            var low = name.IsEmpty ? Prefix : [.. name.Span, 0];
            foreach (var note in rows.Between(TableHead.Entries, low, end, false, rows.Changes.Copy()))
            {
                name = note.Name;
                yield return note;
            }
        }
    }

    private byte[] PrefixOf(long round) => new CompactWriter().Raw(Prefix).Integer(round).Written.ToArray();

    private Row NameOf(long round, ReadOnlyMemory<byte> place) =>
        Row.Key(TableHead.Entries, (byte[])[.. PrefixOf(round), .. place.Span]);
}
