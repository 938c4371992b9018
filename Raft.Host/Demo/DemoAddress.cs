using Raft.Actors.Security;
using Raft.Actors.Storage;
using Raft.AspNetCore;
using Raft.Host.Configuration;

namespace Raft.Host.Demo;

/// <summary>
/// The address of a running demo, for <c>raft demo kill NODE</c> and the other orders: a file in its data folder that
/// only its own user can read. The demo deletes it at its end.
/// </summary>
/// <param name="data">The demo's data folder.</param>
internal sealed class DemoAddress(string data) : IDisposable
{
    private FileStream? _lock;

    private string File => Path.Combine(data, "demo.control");

    /// <summary>Writes the file.</summary>
    /// <param name="access">The address and the token.</param>
    /// <param name="origin">The origin of a page that may give orders.</param>
    /// <exception cref="UsageException">Another demo uses the folder.</exception>
    public void Publish(DemoAccess access, string origin)
    {
        DurableFile.MakePrivateFolder(data);
        try
        {
            _lock = OwnFile.Open(Path.Combine(data, "demo.lock"), FileMode.OpenOrCreate);
        }
        catch (IOException broken)
        {
            throw new UsageException(
                $"{data}: this folder cannot be locked: {broken.Message} If another demo uses it, stop that demo, or "
                    + "use --data DIR");
        }

        System.IO.File.Delete(File);
        using var file = new StreamWriter(OwnFile.Open(File, FileMode.CreateNew));
        file.Write($"{access.Control} {access.Token} {origin}");
    }

    /// <summary>Reads the file; null when no demo runs with this data folder.</summary>
    public (DemoAccess Access, string Origin)? Read()
    {
        try
        {
            return System.IO.File.ReadAllText(File).Split(' ') is [var control, var token, var origin]
                ? (new DemoAccess(control, token), origin)
                : null;
        }
        catch (Exception broken) when (broken is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }

    public void Dispose()
    {
        if (_lock is null)
            return;                             // the file is of another demo
        System.IO.File.Delete(File);
        _lock.Dispose();
    }
}
