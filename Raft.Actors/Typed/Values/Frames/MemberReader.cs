using System.Text;
using Newtonsoft.Json;

namespace Raft.Actors.Machines;

/// <summary>The objects that Akka's JSON has made of a stored command or state, in the order of their ends.</summary>
/// <param name="Json">The bytes that they were read from.</param>
internal sealed record StoredObjects(ReadOnlyMemory<byte> Json)
{
    /// <summary>Each object, where it ends in the JSON, and the names of its members that the JSON lacks.</summary>
    public List<(object Value, int Position, string[] Lacks)> All { get; } = [];
}

/// <summary>
/// Reads JSON, and remembers the members of the object that has just ended. Newtonsoft creates or completes an object
/// at that moment, but does not tell its contract whether a member was missing, null or present.
/// </summary>
internal sealed class MemberReader : JsonTextReader
{
    [ThreadStatic]
    private static MemberReader? _current;

    private readonly MemberReader? _outer = _current;
    private readonly StoredObjects? _objects;
    private readonly List<(int Depth, string Name, bool IsNull)> _members = [];     // of all open objects
    private readonly List<string> _lacking = [];
    private string[] _lacks = [];
    private int _ended;                         // how many of the last members belong to the object that has ended
    private bool _isReported;                   // whether an object was made of those

    /// <summary>Becomes the reader of this thread until it is closed.</summary>
    /// <param name="json">The bytes.</param>
    /// <param name="objects">Gets the objects that are made of them; or null.</param>
    public MemberReader(ReadOnlyMemory<byte> json, StoredObjects? objects)
        : base(new StringReader(Encoding.UTF8.GetString(json.Span))) => (_objects, _current) = (objects, this);

    /// <summary>Whether a member is null in the object that has just ended on this thread.</summary>
    public static bool HasNull(string member) => _current?.IsNull(member) == true;

    /// <summary>Records what was made of the object that has just ended on this thread.</summary>
    /// <param name="value">The complete object.</param>
    /// <param name="members">The names of all members of its class.</param>
    public static void Made(object value, string[] members)
    {
        if (_current is { _objects: { } objects } reader)
            objects.All.Add((value, reader.LinePosition, reader.Lacking(members)));
    }

    public override bool Read()
    {
        _members.RemoveRange(_members.Count - _ended, _ended);
        (_ended, _isReported) = (0, false);
        // Newtonsoft reads most values with other methods, so a null shows only at the next token.
        if (TokenType == JsonToken.Null && _members is [.., var last] && last.Depth == Depth)
            _members[^1] = last with { IsNull = true };
        if (!base.Read())
            return false;
        if (TokenType == JsonToken.PropertyName)
            _members.Add((Depth, (string)Value!, false));
        while (TokenType == JsonToken.EndObject && _ended < _members.Count && _members[^(_ended + 1)].Depth > Depth)
            _ended++;
        return true;
    }

    public override void Close()
    {
        _current = _outer;
        base.Close();
    }

    /// <summary>Returns null if the object that has just ended lacks the member.</summary>
    private bool? IsNull(string member)
    {
        for (var at = _members.Count - _ended; at < _members.Count; at++)
        {
            if (_members[at].Name == member)
                return _members[at].IsNull;
        }

        return null;
    }

    private string[] Lacking(string[] members)
    {
        _lacking.Clear();
        foreach (var member in members)
        {
            if (_isReported || IsNull(member) is null)
                _lacking.Add(member);
        }

        // A converter can make more objects of JSON that it has buffered. All their members count as missing.
        _isReported = true;
        return _lacking.SequenceEqual(_lacks) ? _lacks : _lacks = [.. _lacking];
    }
}
