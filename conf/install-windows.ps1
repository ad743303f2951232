# Installs windows_exporter from the Watchkeep node that served this, and registers the machine. It is run by the line
# that `watchkeep monitor windows` prints, which defines WatchkeepPin. Written for Windows PowerShell 5.1 and later.
# It throws and never exits: that would close the window with the message in it.
[CmdletBinding(PositionalBinding = $false)]
param(
  [Parameter(Mandatory)][string]$Server,
  [string]$Pin,
  # Without any, the installer would open the firewall for everybody.
  [Parameter(Mandatory)][ipaddress[]]$Nodes,
  [string]$Project,
  [string]$Name = [Net.Dns]::GetHostName().ToLowerInvariant(),
  [ipaddress]$Address,
  [ValidatePattern('^\w+$')][string[]]$Collectors
)
$ErrorActionPreference = 'Stop'
$sha256 = '@SHA256@'
$version = '@VERSION@'
$port = 9182

function Open-Response($path, $token, $body) {
  $request = [Net.WebRequest]::Create("$Server/$path")
  $request.Proxy = $null
  $request.AllowAutoRedirect = $false
  [WatchkeepPin]::Set($request, $Pin)
  if ($token) { $request.Headers['Authorization'] = "Bearer $token" }
  if ($body) {
    $bytes = [Text.Encoding]::UTF8.GetBytes((ConvertTo-Json $body))
    $request.Method = 'POST'
    $request.ContentType = 'application/json'
    $stream = $request.GetRequestStream()
    $stream.Write($bytes, 0, $bytes.Length)
    $stream.Close()
  }
  try { $request.GetResponse() } catch [Net.WebException] {
    $response = $_.Exception.Response
    if (-not $response -or $response.ContentType -notlike '*json*') { throw }
    $problem = Read-Json $response
    throw "watchkeep: $($problem.detail) $($problem.errors.message)"
  }
}

function Read-Json($response) {
  try { ConvertFrom-Json ([IO.StreamReader]::new($response.GetResponseStream()).ReadToEnd()) } finally { $response.Close() }
}

function Invoke-Api($path, $token, $body) {
  $result = Read-Json (Open-Response "api/v1/$path" $token $body)
  if ($result.errors) { throw "watchkeep: $($result.errors.message)" }
  $result
}

function Get-Token {
  if ($env:WATCHKEEP_TOKEN) { return $env:WATCHKEEP_TOKEN.Trim() }
  [Net.NetworkCredential]::new('', (Read-Host 'API token' -AsSecureString)).Password.Trim()
}

# Empty in a cluster without projects, where the first machine creates `default`.
function Get-Project($token) {
  $projects = Invoke-Api projects $token
  if ($projects.total -gt 1) { throw "watchkeep: the token has $($projects.total) projects: add -Project NAME to the line" }
  [string]$projects.items.name
}

# The address from which this machine reaches the nodes. Connecting a UDP socket sends nothing.
function Get-Address {
  $socket = [Net.Sockets.UdpClient]::new($Nodes[0].AddressFamily)
  try { $socket.Connect($Nodes[0], $port); $socket.Client.LocalEndPoint.Address } finally { $socket.Close() }
}

# Windows Installer reinstalls a version only from a file with the name that it was installed from. A name of upstream's
# form is not kept: it is the same for this version, and another version is replaced whatever its name.
function Get-InstallerName {
  $name = Get-ItemProperty 'HKLM:\SOFTWARE\Classes\Installer\Products\*' -ErrorAction Ignore |
    Where-Object { $_.ProductName -eq 'windows_exporter' } |
    ForEach-Object { (Get-ItemProperty "$($_.PSPath)\SourceList" -ErrorAction Ignore).PackageName } |
    Select-Object -First 1
  if ($name -and $name -notmatch '^windows_exporter-[\d.]+-amd64\.msi$') { return $name }
  "windows_exporter-$version-amd64.msi"
}

function Install-Exporter {
  $folder = Join-Path ([IO.Path]::GetTempPath()) "watchkeep-$([guid]::NewGuid())"
  $msi = Join-Path $folder (Get-InstallerName)
  $log = "$folder.log"
  $null = [IO.Directory]::CreateDirectory($folder)
  try {
    $response = Open-Response install/windows_exporter.msi
    $file = [IO.File]::Create($msi)
    try { $response.GetResponseStream().CopyTo($file) } finally { $file.Close(); $response.Close() }
    if ((Get-FileHash -LiteralPath $msi -Algorithm SHA256).Hash -ne $sha256) {
      throw 'watchkeep: the installer has a wrong checksum; nothing was installed'
    }
    $arguments = "/i `"$msi`" /qn /norestart /l*v `"$log`" ADDLOCAL=FirewallException REMOTE_ADDR=$($Nodes -join ',')"
    if ($Collectors) { $arguments += " ENABLED_COLLECTORS=[defaults],$($Collectors -join ',')" }
    $code = (Start-Process msiexec.exe $arguments -Wait -PassThru).ExitCode
    if ($code -eq 3010) { Write-Host 'Windows asks for a restart to finish the installation.' }
    elseif ($code -ne 0) {
      # Most failures have the code 1603, and only the log tells them apart.
      $reason = Get-Content -LiteralPath $log -ErrorAction Ignore | Select-String 'windows_exporter -- (.+)' |
        Select-Object -First 1 | ForEach-Object { $_.Matches[0].Groups[1].Value }
      throw "watchkeep: msiexec failed with $code; see $log`n$reason"
    }
    Remove-Item -LiteralPath $log -ErrorAction Ignore
  } finally { Remove-Item -LiteralPath $folder -Recurse -ErrorAction Ignore }
}

function Main {
  if (-not $sha256) { throw 'watchkeep: this node has no windows_exporter yet: see `watchkeep status` and `watchkeep manual windows`' }
  $token = Get-Token
  if (-not $Project) { $Project = Get-Project $token }
  if (-not $Address) { $Address = Get-Address }
  $target = [Net.IPEndPoint]::new($Address, $port).ToString()
  $monitors = Invoke-Api "monitors?limit=1000&consistency=strong&q=$([uri]::EscapeDataString($target))" $token
  $known = $monitors.items | Where-Object { $_.address -eq $target } | Select-Object -First 1
  $form = @{ name = "windows-$Name"; values = @{ targets = $target; machine = $Name; project = $Project } }
  # Done first, so that a machine that would be refused is left unchanged.
  if (-not $known) { $null = Invoke-Api 'packs/windows/services?dry_run=true' $token $form }
  Install-Exporter
  if ($known) { Write-Host "windows_exporter is installed; $target is already monitored in $($known.project)."; return }
  $null = Invoke-Api packs/windows/services $token $form
  if (-not $Project) { $Project = 'default' }
  Write-Host "windows_exporter is installed; $Name ($target) is now monitored in $Project."
}

# Called on the last line, so that a truncated download does nothing.
Main
