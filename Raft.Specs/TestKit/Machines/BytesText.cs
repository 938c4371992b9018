using Raft.Actors.Machines;

namespace Raft.Testing.Machines;

/// <summary>Bytes as text if most of them are printable, otherwise as hexadecimal numbers.</summary>
internal static class BytesText
{
    private const int Shown = 100;

    /// <summary>The object in the bytes of a typed machine, as the first of the types that it has.</summary>
    public static string Of(TypedBytes format, ReadOnlyMemory<byte> written, params Type[] types) =>
        types.Select(type => format.Read(written, type).Value).FirstOrDefault(value => value is not null)?.ToString()
        ?? format.Read(written, types[0]).Problem;

    /// <summary>An entry, a query or a reply of a <see cref="RaftMachine{TState}"/>.</summary>
    public static string Of(Handlers handlers, ReadOnlyMemory<byte> written) =>
        Of(handlers, MachineEntry.Read(ResultFrame.CauseOf(written)));

    private static string Of(Handlers handlers, MachineEntry read) => read switch
    {
        { Cause: EntryCause.Tick } => "a tick of the clock",
        { Cause: EntryCause.Timer } entry => $"the timer '{entry.Timer}'",
        { Command.IsEmpty: true } => "nothing",
        var entry when TypedBytes.ReasonIn(entry.Command) is not null => "a failed command",
        var entry => handlers.ReadCommand(entry.Command).Read.Value?.ToString() ?? Json(entry.Command),
    };

    public static string Of(ReadOnlyMemory<byte> bytes)
    {
        var part = bytes[..Math.Min(bytes.Length, Shown)].ToArray();
        var rest = bytes.Length > Shown ? "…" : "";
        return part.Count(IsPrintable) * 4 >= part.Length * 3
            ? $"\"{string.Concat(part.Select(one => IsPrintable(one) ? (char)one : '·'))}{rest}\""
            : $"0x{Convert.ToHexString(part)}{rest}";
    }

    private static string Json(ReadOnlyMemory<byte> frame)
    {
        if (!frame.Span.StartsWith(TypedBytes.JsonStart))
            return Of(frame);
        var outer = new CompactReader(frame[TypedBytes.JsonStart.Length..]);
        var (name, inner) = (outer.Text(), new CompactReader(outer.Blob()));
        inner.Number();
        return $"{name} {inner.Text()}".TrimStart();
    }

    private static bool IsPrintable(byte one) => one is >= (byte)' ' and <= (byte)'~';
}
