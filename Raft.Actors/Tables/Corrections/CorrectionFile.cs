namespace Raft.Actors.Machines;

/// <summary>A line of a <see cref="CorrectionFile"/>.</summary>
/// <param name="Number">Its number in the user's file.</param>
/// <param name="Shard">The number of the shard that gets it.</param>
/// <param name="Offset">Its place in the copy.</param>
/// <param name="Bytes">Its size.</param>
/// <param name="Correction">What it says.</param>
internal sealed record CorrectionLine(int Number, int Shard, long Offset, int Bytes, Correction Correction);

/// <summary>The shards of a set.</summary>
/// <param name="Count">Their number.</param>
/// <param name="NumberOf">Returns the number of the shard for a routing key, from 1.</param>
internal sealed record CorrectedShards(int Count, Func<string, int> NumberOf);

/// <summary>
/// A file of corrections that has been read to its end. It keeps a copy, so the lines that are sent are those that were
/// checked, also if they come from a pipe or an editor saves the file meanwhile.
/// </summary>
internal sealed class CorrectionFile
{
    /// <summary>A run remembers a few numbers for each row, so this limits its memory.</summary>
    public const int MaxRows = 1_000_000;

    private const int HeadBytes = 3 * sizeof(int);

    private readonly Stream _copy;

    private CorrectionFile(Stream copy) => _copy = copy;

    /// <summary>The number of corrections.</summary>
    public int Count { get; private set; }

    public IEnumerable<CorrectionLine> Lines
    {
        get
        {
            for (var (left, offset) = (Count, 0L); left > 0; left--)
            {
                var line = At(offset);
                offset += HeadBytes + line.Bytes;
                yield return line;
            }
        }
    }

    /// <param name="file">The user's file.</param>
    /// <param name="copy">An empty stream that can seek.</param>
    /// <param name="shards">The set, or null for a single group.</param>
    /// <param name="progress">Gets the number of corrections so far.</param>
    /// <exception cref="FormatException">The file is damaged. The message names the line.</exception>
    public static CorrectionFile Read(Stream file, Stream copy, CorrectedShards? shards, Action<int>? progress = null)
    {
        var (all, rows) = (new CorrectionFile(copy), 0);
        using var reader = new CorrectionReader(file);
        using var to = new BinaryWriter(copy, System.Text.Encoding.UTF8, leaveOpen: true);
        try
        {
            while (reader.Next() is { } line)
            {
                if ((rows += line.Rows.Count) > MaxRows)
                    throw new FormatException(
                        $"the file has more than {MaxRows} rows. Split it here, and run the parts in their order");
                var json = line.Write().Span;
                to.Write(reader.Line);
                to.Write(shards is null ? 1 : ShardOf(line, shards));
                to.Write(json.Length);
                to.Write(json);
                all.Count++;
                progress?.Invoke(all.Count);
            }
        }
        catch (FormatException wrong)
        {
            throw new FormatException($"line {reader.Line}: {wrong.Message}");
        }

        return all.Count > 0 ? all : throw new FormatException("it has no corrections");
    }

    /// <summary>Reads a line again.</summary>
    public CorrectionLine At(long offset)
    {
        _copy.Position = offset;
        using var from = new BinaryReader(_copy, System.Text.Encoding.UTF8, leaveOpen: true);
        var (number, shard, bytes) = (from.ReadInt32(), from.ReadInt32(), from.ReadInt32());
        return new(number, shard, offset, bytes, Correction.Read(from.ReadBytes(bytes)));
    }

    /// <summary>The server checks that a line's shard is the one of its routing key.</summary>
    private static int ShardOf(Correction line, CorrectedShards shards) =>
        (line.Shard ?? (line.RoutingKey is { } key ? shards.NumberOf(key) : 0)) switch
        {
            0 => throw new FormatException(
                "a line for a set needs its shard. Add \"shard\" with the row's _shard in an export, or \"routingKey\" "
                + "with the key by which the application routes the requests for that row"),
            var shard when shard > shards.Count =>
                throw new FormatException($"it is for shard {shard}, and the set has {shards.Count}"),
            var shard => shard,
        };
}
