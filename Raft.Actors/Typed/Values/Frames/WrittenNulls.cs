using System.Text;
using Newtonsoft.Json;

namespace Raft.Actors.Machines;

/// <summary>
/// The members that are null in the JSON that this thread reads. Newtonsoft gives an argument of a constructor its
/// default if it is missing, and also if it is null.
/// </summary>
internal sealed class WrittenNulls : IDisposable
{
    private static readonly ThreadLocal<WrittenNulls?> Current = new();

    private readonly WrittenNulls? _outer = Current.Value;
    private readonly JsonReader _reader;
    private readonly HashSet<(string Owner, string Member)> _nulls = [];

    /// <summary>Finds the nulls in the bytes that a reader is about to read.</summary>
    public WrittenNulls(JsonReader reader, ReadOnlyMemory<byte> json)
    {
        _reader = reader;
        if (json.Span.IndexOf("\":null"u8) >= 0)
            Find(Encoding.UTF8.GetString(json.Span));
        Current.Value = this;
    }

    /// <summary>Whether a member is null in the object whose end the reader has reached.</summary>
    public static bool Has(string member) =>
        Current.Value is { _nulls.Count: > 0 } read && read._nulls.Contains((read._reader.Path, member));

    public void Dispose() => Current.Value = _outer;

    private void Find(string json)
    {
        using var scan = new JsonTextReader(new StringReader(json));
        (scan.MaxDepth, scan.DateParseHandling) = (null, DateParseHandling.None);
        var owners = new Stack<string>();
        string? member = null;
        while (scan.Read())
        {
            if (scan.TokenType == JsonToken.StartObject)
                owners.Push(scan.Path);
            else if (scan.TokenType == JsonToken.EndObject)
                owners.Pop();
            else if (scan.TokenType == JsonToken.Null && member is not null)
                _nulls.Add((owners.Peek(), member));
            member = scan.TokenType == JsonToken.PropertyName ? (string?)scan.Value : null;
        }
    }
}
