using System.Globalization;
using System.Text;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Unicode;
using Akka.Actor.Setup;
using Raft.Host.Output;

namespace Raft.Host.Nodes;

/// <summary>The log of a node on its console. It has a line for each change, and none for a heartbeat.</summary>
/// <remarks><see cref="ConsoleLogger"/> finds it in the setup of the actor system.</remarks>
/// <param name="output">The console.</param>
/// <param name="settings">The format and the least level.</param>
/// <param name="node">The name of the node.</param>
internal sealed class NodeLog(TextWriter output, LogSettings settings, string node) : Setup
{
    private static readonly JsonWriterOptions Readable = new()
    {
        Encoder = JavaScriptEncoder.Create(UnicodeRanges.All),
    };

    private readonly TextWriter _output = TextWriter.Synchronized(output);
    private readonly QueuedWriter? _queue = output as QueuedWriter;

    /// <summary>Writes a line, if its level is high enough.</summary>
    /// <param name="kind">The kind of event.</param>
    /// <param name="sentence">The event as text.</param>
    /// <param name="fields">The event as data: numbers and texts by name. Null values are left out.</param>
    public void Line(LogEventId kind, string sentence, params ReadOnlySpan<(string Name, object? Value)> fields)
    {
        if (!settings.Shows(kind))
            return;
        if (_queue?.TakeDropped() is > 0 and var lines)
            Line(
                LogEventId.LinesDropped, $"{lines} lines of this log are missing: check its reader or its disk",
                ("lines", lines));
        _output.WriteLine(settings.Format == LogFormat.Json ? Json(kind, sentence, fields) : Text(kind, sentence));
    }

    /// <summary>Writes a line without time and id.</summary>
    public void Plain(string line) => _output.WriteLine(TerminalText.Escape(line));

    private static string Text(LogEventId kind, string sentence)
    {
        var now = DateTimeOffset.Now.ToString("yyyy-MM-dd HH:mm:ss.fffzzz", CultureInfo.InvariantCulture);
        var alarm = kind.Importance == LogImportance.Info ? "" : kind.Importance.ToString().ToLowerInvariant() + ": ";
        return $"{now}  {kind.Id}  {alarm}{TerminalText.Escape(sentence)}";
    }

    private string Json(LogEventId kind, string sentence, ReadOnlySpan<(string Name, object? Value)> fields)
    {
        using var bytes = new MemoryStream();
        using (var json = new Utf8JsonWriter(bytes, Readable))
        {
            json.WriteStartObject();
            json.WriteString(
                "at", DateTime.UtcNow.ToString("yyyy-MM-dd'T'HH:mm:ss.fff'Z'", CultureInfo.InvariantCulture));
            json.WriteString("level", kind.Importance.ToString().ToLowerInvariant());
            json.WriteString("id", kind.Id);
            json.WriteString("event", kind.Name);
            json.WriteString("node", node);
            foreach (var (name, value) in fields)
            {
                if (value is long number)
                    json.WriteNumber(name, number);
                else if (value is not null)
                    json.WriteString(name, value.ToString());
            }
            json.WriteString("message", sentence);
            json.WriteEndObject();
        }
        return Encoding.UTF8.GetString(bytes.ToArray());
    }
}
