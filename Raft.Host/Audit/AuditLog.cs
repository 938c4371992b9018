using System.Text.Json;
using System.Threading.Channels;
using Raft.Actors.Security;
using Raft.Actors.Storage;

namespace Raft.Host.Audit;

/// <summary>
/// A record of requests as JSON lines in a few files of bounded size. One task writes them. If it is too slow, requests
/// wait for it: no line is missing and memory stays bounded. If the disk fails, the node still serves and logs the
/// failure, and the next line has the number of missing lines.
/// </summary>
internal sealed class AuditLog : IAsyncDisposable
{
    /// <summary>
    /// The file that is written. Older ones are <c>audit.1.jsonl</c>, <c>audit.2.jsonl</c> and so on.
    /// </summary>
    public const string FileName = "audit.jsonl";

    private const int MostWaiting = 4096;

    private readonly Channel<AuditLine> _lines = Channel.CreateBounded<AuditLine>(
        new BoundedChannelOptions(MostWaiting) { SingleReader = true });

    private readonly AuditSettings _settings;
    private readonly Action<string> _trouble;
    private readonly Task _writing;
    private FileStream? _file;
    private long _lost;

    /// <param name="settings">Where, and how much.</param>
    /// <param name="trouble">
    /// Gets the reason when a line cannot be written; once, until a line is written again.
    /// </param>
    public AuditLog(AuditSettings settings, Action<string> trouble)
    {
        (_settings, _trouble) = (settings, trouble);
        _writing = Task.Run(Write);
    }

    /// <summary>Whether reads that were served are recorded.</summary>
    public bool Reads => _settings.Reads;

    /// <summary>Adds a line.</summary>
    public ValueTask Add(AuditLine line) => _lines.Writer.WriteAsync(line);

    /// <summary>Writes what is left, and closes the file.</summary>
    public async ValueTask DisposeAsync()
    {
        _lines.Writer.TryComplete();
        await _writing;
    }

    private async Task Write()
    {
        while (await _lines.Reader.WaitToReadAsync())
        {
            while (_lines.Reader.TryRead(out var line))
                Write(line);
        }
        Close();
    }

    private void Write(AuditLine line)
    {
        var isWritten = Try(() =>
        {
            if (_lost > 0)
                Append(new AuditLine(line.At, Lost: _lost));
            _lost = 0;
            Append(line);
        });
        if (!isWritten)
            _lost++;
    }

    private void Append(AuditLine line)
    {
        byte[] bytes = [.. JsonSerializer.SerializeToUtf8Bytes(line, AuditJson.Lines.AuditLine), (byte)'\n'];
        // A tool such as logrotate has moved, deleted or emptied the file.
        if (_file is not null && new FileInfo(PathOf(0)) is var named
            && !(named.Exists && named.Length == _file.Position))
            Close();
        if (_file is { Length: > 0 } full && full.Length + bytes.Length > _settings.MaxFileBytes)
            Rotate();
        _file ??= Open();
        _file.Write(bytes);
        _file.Flush();
    }

    private FileStream Open()
    {
        DurableFile.MakePrivateFolder(_settings.Folder);
        var file = OwnFile.Open(PathOf(0), FileMode.OpenOrCreate, FileShare.Read);
        if (file.Length == 0)
            return file;
        // A process that was killed, or a full disk, may have left half a line.
        file.Seek(-1, SeekOrigin.End);
        if (file.ReadByte() != '\n')
            file.WriteByte((byte)'\n');
        return file;
    }

    private void Rotate()
    {
        DurableFile.Complete(_file!);
        Close();
        for (var number = _settings.MaxFiles - 1; number >= 0; number--)
        {
            if (!File.Exists(PathOf(number)))
                continue;
            if (number == _settings.MaxFiles - 1)
                DurableFile.Delete(PathOf(number));
            else
                DurableFile.Replace(PathOf(number + 1), PathOf(number));
        }
    }

    private void Close()
    {
        var file = _file;
        _file = null;
        try
        {
            file?.Dispose();
        }
        catch (IOException)
        {
            // What could not be written is counted already.
        }
    }

    private string PathOf(int number) =>
        Path.Combine(_settings.Folder, number == 0 ? FileName : $"audit.{number}.jsonl");

    private bool Try(Action write)
    {
        try
        {
            write();
            return true;
        }
        catch (Exception broken) when (broken is IOException or UnauthorizedAccessException)
        {
            if (_lost == 0)
                _trouble(broken.Message);
            Close();
            return false;
        }
    }
}
