using Raft.Specs.Tools.Fixtures;

namespace Raft.Specs.Processes.Shipped;

/// <summary>
/// A unit for systemd, and a way to run it as it is written without systemd: the same command line and the same
/// restrictions, with the namespaces and filters that systemd uses. It needs root.
/// </summary>
/// <param name="name">The name of the file in hocon/systemd.</param>
/// <param name="folder">An empty folder for the files of the sandbox.</param>
internal sealed class ServiceUnit(string name, string folder)
{
    // One case for each restriction. An unknown one is an error, so that the specs learn it together with the unit.
    private const string Script = """
        set -eu
        files=$1; program=$2; state=/var/lib/$3; variables=$4; native=$5; shift 5
        read_only() { mount --bind "$1" "$1"; mount -o remount,bind,ro "$1"; }
        cp -a /etc "$files/etc"
        cp -r "$files/raft" "$files/etc/raft"
        echo 'raft:x:990:990::/home/raft:/usr/sbin/nologin' >> "$files/etc/passwd"
        echo 'raft:x:990:' >> "$files/etc/group"
        echo 'hosts: files' > "$files/etc/nsswitch.conf"
        chown -R 990:990 "$files/etc/raft"
        mkdir -m 700 "$files/state"; chown 990:990 "$files/state"
        mount --bind "$files/etc" /etc
        mount -t tmpfs tmpfs /opt; mkdir /opt/raft /opt/jit; mount --bind "$program" /opt/jit
        if [ -n "$native" ]; then cp "$native" /opt/raft/raft; else ln -s /opt/jit/Raft.Host /opt/raft/raft; fi
        mount -t tmpfs tmpfs /var/lib; mkdir $state
        if [ -n "${SMALL_DISK:-}" ]; then mount -t tmpfs -o size=16k,uid=990,mode=700 tmpfs $state
        else mount --bind "$files/state" $state; fi
        privileges=
        while [ "$1" != -- ]; do
            case $1 in
                NoNewPrivileges=yes) privileges="$privileges --no-new-privs" ;;
                CapabilityBoundingSet=) privileges="$privileges --bounding-set=-all --inh-caps=-all" ;;
                ProtectHome=yes) for home in /home /root; do mount -t tmpfs -o mode=000 tmpfs $home; done ;;
                PrivateTmp=yes) for temp in /tmp /var/tmp; do mount -t tmpfs -o mode=1777 tmpfs $temp; done ;;
                PrivateDevices=yes)
                    mount -t tmpfs tmpfs /mnt
                    for device in null zero full random urandom; do
                        touch /mnt/$device; mount --bind /dev/$device /mnt/$device
                    done
                    mount --rbind /mnt /dev ;;
                ProtectKernelTunables=yes) read_only /proc/sys ;;
                ProtectControlGroups=yes) [ ! -d /sys/fs/cgroup ] || read_only /sys/fs/cgroup ;;
                ProtectSystem=strict) for folder in / /etc /opt; do mount -o remount,bind,ro $folder; done ;;
                *) echo "the sandbox does not know $1" >&2; exit 99 ;;
            esac
            shift
        done
        shift
        cd /
        families=$1; shift
        filter=
        [ -z "$families" ] || filter='dotnet /opt/jit/Raft.Specs.dll restrict-sockets'
        exec env -i PATH="$PATH" HOME=/home/raft USER=raft DOTNET_TieredPGO=0 $variables \
            $filter ${families:+"$families"} \
            setpriv --reuid=990 --regid=990 --clear-groups $privileges "$@"
        """;

    private const string Families = "RestrictAddressFamilies";

    private static readonly string[] Restrictions =
        ["NoNew", "Protect", "Private", "Capability", "Memory", "System", "Restrict"];

    private readonly List<(string Key, string Value)> _settings =
    [
        .. File.ReadLines(Path.Combine(Repository.Root, "hocon", "systemd", name))
            .Where(line => !line.StartsWith('#') && line.Contains('=', StringComparison.Ordinal))
            .Select(line => line.Split('=', 2)).Select(parts => (parts[0], parts[1])),
    ];

    /// <summary>The value of a setting; empty if the unit does not have it.</summary>
    public string Of(string key) => _settings.SingleOrDefault(setting => setting.Key == key).Value ?? "";

    /// <summary>Why this machine cannot run it; null if it can.</summary>
    public static string? Problem()
    {
        if (SocketFilter.Problem is { } problem)
            return problem;
        if (!Environment.IsPrivilegedProcess)
            return "The namespaces of the unit need root.";
        using var attempt = System.Diagnostics.Process.Start(
            "unshare", ["--mount", "mount", "-t", "tmpfs", "tmpfs", "/mnt"]);
        attempt.WaitForExit();
        return attempt.ExitCode == 0 ? null : "This machine allows no mounts.";
    }

    /// <summary>Runs the unit; if it is for nodes, for node-1.</summary>
    /// <param name="config">The text of /etc/raft/node-1.conf.</param>
    /// <param name="hasSmallDisk">Whether its disk is too small for a journal.</param>
    /// <param name="variables">The lines of its environment file, without spaces.</param>
    public HostProcess Start(string config, bool hasSmallDisk = false, string variables = "")
    {
        Directory.CreateDirectory(Path.Combine(folder, "raft"));
        File.WriteAllText(Path.Combine(folder, "raft", "node-1.conf"), config);
        var restrictions = _settings
            .Where(setting => setting.Key != Families
                && Restrictions.Any(start => setting.Key.StartsWith(start, StringComparison.Ordinal)))
            .Select(setting => $"{setting.Key}={setting.Value}");
        return HostProcess.StartFile(
            "env",
            [
                hasSmallDisk ? "SMALL_DISK=1" : "SMALL_DISK=", "unshare", "--mount", "sh", "-c", Script, "unit",
                folder, AppContext.BaseDirectory, Of("StateDirectory"), variables, TestedProgram.Native ?? "",
                .. restrictions, "--", Of(Families),
                .. Of("ExecStart").Replace("%i", "node-1", StringComparison.Ordinal).Split(' '),
            ]);
    }
}
