using System.Diagnostics;

namespace Raft.Specs.Tools.Chaos;

/// <summary>A folder of a node on its own small disk in memory. A spec can fill it.</summary>
/// <param name="folder">The folder of the node.</param>
internal sealed class SmallDisk(string folder) : IDisposable
{
    private const int SizeMiB = 64;

    private readonly string _ballast = Path.Combine(folder, "ballast");
    private bool _isMounted;

    /// <summary>Mounts the disk. Returns the reason if it cannot.</summary>
    public string? Mount()
    {
        if (!OperatingSystem.IsLinux())
            return "a small disk needs Linux";
        if (!Environment.IsPrivilegedProcess)
            return "a small disk needs root";
        Directory.CreateDirectory(folder);
        var problem = Run("mount", "-t", "tmpfs", "-o", $"size={SizeMiB}m,mode=700", "raft-chaos", folder);
        _isMounted = problem is null;
        return problem;
    }

    /// <summary>Writes until the disk is full.</summary>
    public void Fill()
    {
        var block = new byte[1 << 20];
        using var file = new FileStream(_ballast, FileMode.Create, FileAccess.Write, FileShare.None, bufferSize: 0);
        for (var size = block.Length; size > 0;)
        {
            try
            {
                file.Write(block, 0, size);
            }
            catch (IOException)
            {
                size /= 2;
            }
        }
    }

    public void Free() => File.Delete(_ballast);

    public void Dispose()
    {
        if (_isMounted)
            _isMounted = Run("umount", "--lazy", folder) is not null;
    }

    private static string? Run(string program, params string[] arguments)
    {
        try
        {
            var start = new ProcessStartInfo(program, arguments) { RedirectStandardError = true };
            using var process = Process.Start(start)!;
            var error = process.StandardError.ReadToEnd();
            process.WaitForExit();
            return process.ExitCode == 0 ? null : error.Trim();
        }
        catch (System.ComponentModel.Win32Exception none)
        {
            return none.Message;
        }
    }
}
